// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.balancer;

import io.trijet.api.answer.BalancerTargets;
import io.trijet.environment.Address;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.machine.BackgroundCommand;
import io.trijet.harness.machine.Prerequisite;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.balancer.HaproxyConfig;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// HAProxy as a child process, with the configuration that `trijet balancer` writes.
public record Haproxy(BackgroundCommand command) implements AutoCloseable {
    private static final Duration LISTENS_WITHIN = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final String CONFIGURATION = "haproxy.cfg";
    private static final String LOG = "haproxy.log";

    /// Starts HAProxy in front of the plan's nodes, which must all be running. Writes its configuration and log to
    /// the cluster's `logs` directory.
    public static Haproxy start(OneAddress address, ClusterPlan plan, NodeApiClient http)
            throws IOException, InterruptedException {
        return start(
                configuration(address, plan, http),
                plan.directory().resolve("logs"),
                new Address(NodePlan.HOST, address.nameServer()));
    }

    private static String configuration(OneAddress address, ClusterPlan plan, NodeApiClient http)
            throws IOException, InterruptedException {
        var targets = new ArrayList<BalancerTargets>();
        try {
            for (var node : plan.nodes()) targets.add(address.targetsOf(node, http));
        } catch (NodeApiClient.Rejected e) {
            throw new IOException("a node did not report its ports: " + e.getMessage(), e);
        }
        return new HaproxyConfig(targets, Set.of(), NodePlan.HOST, Optional.empty()).text();
    }

    /// Starts HAProxy with the given configuration, and waits until it listens on `ready`. It has a master process
    /// and a worker, as under systemd.
    public static Haproxy start(String configuration, Path directory, Address ready)
            throws IOException, InterruptedException {
        var file = Files.writeString(directory.resolve(CONFIGURATION), configuration + "\n");
        var log = directory.resolve(LOG);
        var program = Prerequisite.haproxy().map(Path::toString).orElse("haproxy");
        var command = BackgroundCommand.start(log, List.of(program, "-W", "-db", "-f", file.toString()));
        if (Polling.until(LISTENS_WITHIN, POLL, () -> !command.isAlive() || listens(ready)) && command.isAlive())
            return new Haproxy(command);
        command.end();
        throw new IOException("HAProxy failed to start: " + Files.readString(log));
    }

    /// Regenerates the configuration for the plan's nodes, and loads it as `systemctl reload haproxy` does.
    public void reload(OneAddress address, ClusterPlan plan, NodeApiClient http)
            throws IOException, InterruptedException {
        var directory = plan.directory().resolve("logs");
        Files.writeString(directory.resolve(CONFIGURATION), configuration(address, plan, http) + "\n");
        var workers = command.process().children().toList();
        ShortProcess.require("sh", "-c", "kill -USR2 " + command.process().pid());
        if (!Polling.until(
                LISTENS_WITHIN, POLL, () -> !command.process().children().allMatch(workers::contains)))
            throw new IOException("HAProxy did not reload: " + Files.readString(directory.resolve(LOG)));
    }

    private static boolean listens(Address address) {
        try (var _ = new Socket(address.host(), address.port())) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        try {
            command.end();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
