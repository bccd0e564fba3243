// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.util.List;
import java.util.stream.IntStream;

/// The shape of a cluster, independent of its location: its mode, its numbers of nodes and shards, and its flush
/// policy. Validated on construction.
public record ClusterShape(ClusterMode mode, int nodes, int shardCount, ClusterPlan.Flush flush) {
    /// As many as a node takes.
    public static final int MAXIMUM_SHARDS = 18;

    /// As many as have ports in a `PortBlock` with any number of nodes.
    public static final int SHARDS_OF_ANY_SIZE = 9;

    private static final String FIRST_BROKER_NAME = "broker-";

    public ClusterShape {
        mode.requireNodes(nodes);
        mode.requireShards(shardCount);
        if (nodes > maximumNodes(shardCount))
            throw new IllegalArgumentException("with " + shardCount + " broker names, one machine has ports for "
                    + maximumNodes(shardCount) + " nodes, not " + nodes);
    }

    /// The most nodes that a cluster with so many shards can have on one machine.
    public static int maximumNodes(int shardCount) {
        return Math.min(ClusterPlan.MAXIMUM_NODES, ClusterPlan.MAXIMUM_NODES * SHARDS_OF_ANY_SIZE / shardCount);
    }

    /// Uses the mode's default numbers of nodes and shards unless they are given.
    public static ClusterShape of(ClusterMode mode, ClusterPlan.Flush flush) {
        return new ClusterShape(mode, mode.defaultNodes(), mode.defaultShards(), flush);
    }

    /// The shards' names: `broker-a`, `broker-b`, …
    public List<String> brokerNames() {
        return IntStream.range(0, shardCount)
                .mapToObj(number -> FIRST_BROKER_NAME + (char) ('a' + number))
                .toList();
    }

    /// True if both could have the same data directories. `flush` may change from start to start.
    boolean hasSameData(ClusterShape other) {
        return mode == other.mode && nodes == other.nodes && shardCount == other.shardCount;
    }

    /// For people: `mode raft with 3 nodes and 3 broker names`.
    public String describe() {
        var text = "mode " + mode.word() + " with " + nodes + (nodes == 1 ? " node" : " nodes");
        return shardCount == 1 ? text : text + " and " + shardCount + " broker names";
    }

    /// What to type to get it: `--mode raft --nodes 3`.
    String options() {
        var text = "--mode " + mode.word() + " --nodes " + nodes;
        return shardCount == mode.defaultShards() ? text : text + " --groups " + shardCount;
    }
}
