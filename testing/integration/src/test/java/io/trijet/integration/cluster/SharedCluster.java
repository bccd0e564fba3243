// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import io.trijet.harness.cluster.ClusterMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Collectors;

/// One cluster for all tests that break nothing, as `./trijet up` makes it: three nodes with three groups, in `raft`.
/// Ends with the test process.
public final class SharedCluster {
    private static final TestCluster CLUSTER = start();

    private SharedCluster() {}

    private static TestCluster start() {
        try {
            TestCluster cluster = TestCluster.start(ClusterMode.RAFT, 3);
            cluster.awaitFirstSend();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                try {
                    cluster.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }));
            return cluster;
        } catch (Exception e) {
            throw new IllegalStateException("the shared cluster did not start", e);
        }
    }

    public static String namesrv() {
        return CLUSTER.namesrv();
    }

    /// For clients of version 5.
    public static String grpcEndpoints() {
        return CLUSTER.plan().grpcEndpoints();
    }

    /// For `--node-urls`.
    public static String nodeUrls() {
        return CLUSTER.plan().nodes().stream()
                .map(node -> "http://" + node.httpAddress())
                .collect(Collectors.joining(","));
    }

    public static String brokerAddress(String node) {
        return CLUSTER.node(node).brokerAddress();
    }

    public static int brokerPort(String node) {
        return CLUSTER.node(node).broker();
    }
}
