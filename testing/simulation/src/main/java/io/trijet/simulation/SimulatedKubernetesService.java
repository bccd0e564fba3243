// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// A Kubernetes Service in front of the Helm chart's pods. A new connection goes to a random ready pod, and fails if
/// that pod refuses it. A pod that becomes unready keeps its connections.
final class SimulatedKubernetesService implements SimulatedBalancer {
    private static final long PERIOD_NANOS = 2 * RunPlan.SECOND;
    private static final int FAILURE_THRESHOLD = 2;

    /// The time from a probe until kube-proxy has applied its result.
    private static final long PROPAGATION_NANOS = 300 * RunPlan.MILLI;

    private final SimulatedCluster cluster;
    private final RandomGenerator chance;
    private final List<SimulatedMember> endpoints = new ArrayList<>();

    /// Creates the Service with the pods that are ready, and starts the readiness probes.
    SimulatedKubernetesService(SimulatedCluster cluster) {
        this.cluster = cluster;
        chance = cluster.world().random("kubernetes");
        // A node's first readiness has further conditions, so each pod must really pass a probe.
        for (var pod : cluster.members()) if (failuresAfterProbe(pod, 0) == 0) endpoints.add(pod);
        for (var pod : cluster.members()) cluster.world().after(chance.nextLong(PERIOD_NANOS), () -> probe(pod, 0));
    }

    private void probe(SimulatedMember pod, int earlierFailures) {
        int failures = failuresAfterProbe(pod, earlierFailures);
        cluster.world().after(PROPAGATION_NANOS, () -> {
            endpoints.remove(pod);
            if (failures < FAILURE_THRESHOLD) endpoints.add(pod);
        });
        cluster.world().after(PERIOD_NANOS, () -> probe(pod, failures));
    }

    /// Returns the number of consecutive failures. A pod whose container has exited is unready without any.
    private static int failuresAfterProbe(SimulatedMember pod, int earlier) {
        if (!pod.machine().isUp()) return FAILURE_THRESHOLD;
        return pod.isServing() && pod.broker().orElseThrow().health().service().isUp() ? 0 : earlier + 1;
    }

    @Override
    public boolean forwardsPackets() {
        return true;
    }

    @Override
    public <T extends Pinned> Optional<T> connect(String port, Function<SimulatedMember, T> open) {
        if (endpoints.isEmpty()) return Optional.empty();
        var pod = endpoints.get(chance.nextInt(endpoints.size()));
        return pod.acceptsClients() ? Optional.of(open.apply(pod)) : Optional.empty();
    }
}
