// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.NodePlan;
import java.io.IOException;
import java.util.List;

/// One cluster for all tests of a process that break nothing: three nodes with three broker names, in `raft`, with
/// patient time-outs and the event loops of a large machine. Ends with the process.
public final class SharedCluster {
    private static final TestCluster CLUSTER = start();

    private SharedCluster() {}

    private static TestCluster start() {
        try {
            // The tests' producers wait for 10 s, and a starved machine would shed their bursts after 4 s.
            return TestCluster.raft()
                    .patient()
                    .with("loops", "4")
                    .with("max-send-wait", "0s")
                    .start();
        } catch (Exception e) {
            throw new IllegalStateException("the shared cluster did not start", e);
        }
    }

    public static ClusterPlan plan() {
        return CLUSTER.plan();
    }

    public static String namesrv() {
        return CLUSTER.namesrv();
    }

    /// For clients of version 5.
    public static String grpcEndpoints() {
        return plan().grpcEndpoints();
    }

    /// As `TestCluster.trijet`.
    public static String trijet(String... arguments) throws IOException, InterruptedException {
        return CLUSTER.trijet(arguments);
    }

    public static List<String> exitedNodes() {
        return plan().nodes().stream()
                .map(NodePlan::name)
                .filter(name -> !CLUSTER.process(name).isAlive())
                .toList();
    }

    public static NodePlan node(String name) {
        return CLUSTER.node(name);
    }
}
