// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.util.List;
import java.util.stream.IntStream;

/// The shape of a cluster, independent of its location: its mode, its numbers of nodes and shards, and its flush
/// policy. Validated on construction.
public record ClusterShape(ClusterMode mode, int nodes, int shardCount, ClusterPlan.Flush flush) {
    /// The maximum number of shards that a node supports.
    public static final int MAXIMUM_SHARDS = 18;

    /// The maximum number of shards in a local cluster with the maximum number of nodes. Each node needs one port
    /// per shard, and all ports must fit in a `PortBlock`.
    public static final int SHARDS_OF_ANY_SIZE = 9;

    private static final String FIRST_BROKER_NAME = "broker-";

    public ClusterShape {
        mode.requireNodes(nodes);
        mode.requireShards(shardCount);
        if (nodes > maximumNodes(shardCount))
            throw new IllegalArgumentException("with " + shardCount + " broker names, one machine has ports for "
                    + maximumNodes(shardCount) + " nodes, not " + nodes);
    }

    /// Returns the maximum number of nodes on one machine for the given shard count.
    public static int maximumNodes(int shardCount) {
        return Math.min(ClusterPlan.MAXIMUM_NODES, ClusterPlan.MAXIMUM_NODES * SHARDS_OF_ANY_SIZE / shardCount);
    }

    /// Returns a shape with the mode's default numbers of nodes and shards.
    public static ClusterShape of(ClusterMode mode, ClusterPlan.Flush flush) {
        return new ClusterShape(mode, mode.defaultNodes(), mode.defaultShards(), flush);
    }

    /// Returns the shards' names: `broker-a`, `broker-b`, …
    public List<String> brokerNames() {
        return IntStream.range(0, shardCount)
                .mapToObj(number -> FIRST_BROKER_NAME + (char) ('a' + number))
                .toList();
    }

    /// Returns whether both shapes can use the same data directories. `flush` may change between starts.
    boolean hasSameData(ClusterShape other) {
        return mode == other.mode && nodes == other.nodes && shardCount == other.shardCount;
    }

    /// Returns a description such as `mode raft with 3 nodes and 3 broker names`.
    public String describe() {
        var text = "mode " + mode.word() + " with " + nodes + (nodes == 1 ? " node" : " nodes");
        return shardCount == 1 ? text : text + " and " + shardCount + " broker names";
    }

    /// Returns the command-line options that select this shape, such as `--mode raft --nodes 3`.
    String options() {
        var text = "--mode " + mode.word() + " --nodes " + nodes;
        return shardCount == mode.defaultShards() ? text : text + " --groups " + shardCount;
    }
}
