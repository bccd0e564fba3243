// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.util.List;
import java.util.stream.IntStream;

/// The shape of a cluster, independent of its location: its mode, its numbers of nodes and shards, and its flush
/// policy. Validated on construction.
public record ClusterShape(ClusterMode mode, int nodes, int groups, ClusterPlan.Flush flush) {
    /// As many as a node takes.
    public static final int MAXIMUM_GROUPS = 9;

    private static final String FIRST_GROUP = "broker-";

    public ClusterShape {
        mode.requireNodes(nodes);
        mode.requireGroups(groups);
    }

    /// Uses the mode's default numbers of nodes and shards unless they are given.
    public static ClusterShape of(ClusterMode mode, ClusterPlan.Flush flush) {
        return new ClusterShape(mode, mode.defaultNodes(), mode.defaultGroups(), flush);
    }

    /// The groups' names: `broker-a`, `broker-b`, …
    public List<String> groupNames() {
        return IntStream.range(0, groups)
                .mapToObj(number -> FIRST_GROUP + (char) ('a' + number))
                .toList();
    }

    /// True if both could have the same data directories. `flush` may change from start to start.
    boolean hasSameData(ClusterShape other) {
        return mode == other.mode && nodes == other.nodes && groups == other.groups;
    }

    /// For people: `mode raft with 3 nodes and 3 groups`.
    public String describe() {
        var text = "mode " + mode.word() + " with " + nodes + (nodes == 1 ? " node" : " nodes");
        return groups == 1 ? text : text + " and " + groups + " broker names";
    }

    /// What to type to get it: `--mode raft --nodes 3`.
    String options() {
        var text = "--mode " + mode.word() + " --nodes " + nodes;
        return groups == mode.defaultGroups() ? text : text + " --groups " + groups;
    }
}
