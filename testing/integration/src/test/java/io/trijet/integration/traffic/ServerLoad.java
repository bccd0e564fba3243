// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodeProcess;
import io.trijet.harness.cluster.ServerProfile;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.workload.PipelinedLoad;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.tools.cli.Connections;
import java.util.ArrayList;
import java.util.List;

/// Runs a test's faults under a `PipelinedLoad`, in a topic of its own, and verifies that load's messages. The cluster
/// must have been set up with `onServers`.
public final class ServerLoad {
    private final TestCluster cluster;
    private final int inFlight;
    private final String topic = Clients.unique("pipelined");
    private final List<Acknowledged> acknowledged = new ArrayList<>();

    private ServerLoad(TestCluster cluster, int inFlight) {
        this.cluster = cluster;
        this.inFlight = inFlight;
    }

    /// Sends nothing yet.
    public static ServerLoad on(TestCluster cluster) throws Exception {
        return on(cluster, PipelinedLoad.IN_FLIGHT);
    }

    public static ServerLoad on(TestCluster cluster, int inFlight) throws Exception {
        var load = new ServerLoad(cluster, inFlight);
        load.requireProfile();
        cluster.createTopic(load.topic, 1);
        for (var node : cluster.plan().nodes())
            TestCluster.await("the load's route at " + node.name())
                    .until(() -> Connections.admin(node.namesrvAddress())
                                    .route(load.topic)
                                    .queues()
                                    .size()
                            >= cluster.plan().brokerNames().size());
        return load;
    }

    /// Begins `fault` once thousands of sends are in flight, and stops the load afterwards. Fails if a node has exited
    /// by itself.
    public void during(Polling.Work<Exception> fault) throws Exception {
        try (var load = PipelinedLoad.start(cluster.namesrv(), topic, inFlight)) {
            load.awaitSaturated();
            fault.run();
            acknowledged.addAll(load.stop());
        }
        for (var node : cluster.processes())
            assertThat(node.state()).as(node.plan().name()).isNotEqualTo(NodeProcess.State.CRASHED);
    }

    /// Requires each acknowledged message exactly once, at its offset, on these nodes or, without names, on all.
    public void requireSound(String... names) throws Exception {
        assertThat(cluster.requireSound(topic, acknowledged, names).duplicated())
                .as("duplicated")
                .isZero();
        requireProfile();
        System.out.println("verified " + acknowledged.size() + " pipelined sends");
    }

    private void requireProfile() throws Exception {
        for (var node : cluster.processes()) if (node.isAlive()) ServerProfile.require(node);
    }
}
