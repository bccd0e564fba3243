// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.harness.cluster.ClusterPlan.Flush;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The configuration of an Apache Kafka cluster comparable to mode `raft`: three nodes, each both broker and
/// controller, with acknowledgement by two replicas. A topic is created automatically on first use, with `partitions`.
/// With `Flush.SYNC`, leaders and followers fsync every append. All other settings are Kafka's defaults. Pure.
record KafkaPlan(Path directory, int firstPort, int partitions, Flush flush) {
    static final int NODES = 3;

    /// The heap size of each node.
    static final int HEAP_MEBIBYTES = 1_024;

    private static final String HOST = "127.0.0.1";
    private static final int PORTS_PER_NODE = 2;
    private static final String FLUSH_EVERY_APPEND = "log.flush.interval.messages=1";

    List<Integer> nodes() {
        return IntStream.range(0, NODES).boxed().toList();
    }

    static String name(int node) {
        return "n" + node;
    }

    private String address(int node) {
        return HOST + ":" + (firstPort + PORTS_PER_NODE * node);
    }

    private String controllerAddress(int node) {
        return HOST + ":" + (firstPort + PORTS_PER_NODE * node + 1);
    }

    /// Returns the broker addresses, in the format of `bootstrap.servers`.
    String addresses() {
        return nodes().stream().map(this::address).collect(Collectors.joining(","));
    }

    Path configFile(int node) {
        return directory.resolve(name(node) + ".properties");
    }

    String config(int node) {
        var voters = nodes().stream()
                .map(voter -> voter + "@" + controllerAddress(voter))
                .collect(Collectors.joining(","));
        return String.join(
                "\n",
                "process.roles=broker,controller",
                "node.id=" + node,
                "controller.quorum.voters=" + voters,
                "listeners=PLAINTEXT://" + address(node) + ",CONTROLLER://" + controllerAddress(node),
                "advertised.listeners=PLAINTEXT://" + address(node),
                "controller.listener.names=CONTROLLER",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=PLAINTEXT",
                "log.dirs=" + directory.resolve(name(node)).resolve("log"),
                "num.partitions=" + partitions,
                "default.replication.factor=" + NODES,
                "min.insync.replicas=2",
                "offsets.topic.replication.factor=" + NODES,
                flush == Flush.SYNC ? FLUSH_EVERY_APPEND + "\n" : "");
    }

    /// Describes the cluster, including the settings that matter for a comparison.
    String describe() {
        return PeerProduct.KAFKA.title() + ", " + NODES + " KRaft nodes, replication factor " + NODES
                + ", min.insync.replicas=2, acks=all"
                + (flush == Flush.SYNC
                        ? ", " + FLUSH_EVERY_APPEND + " (every in-sync replica has fsynced)"
                        : " (in the memory of every in-sync replica: Kafka does not fsync)");
    }
}
