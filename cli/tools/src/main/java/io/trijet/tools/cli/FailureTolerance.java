// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.cli.ClusterStatus.Replica;
import io.trijet.tools.cli.ClusterStatus.Shard;
import java.util.List;
import java.util.TreeSet;

/// The node failures that the cluster can currently tolerate without any broker name stopping (mode raft): any
/// `mayFail` nodes, or any node except `mustNotFail`, whose loss would stop `endangered`.
record FailureTolerance(int mayFail, List<String> mustNotFail, List<String> endangered) {
    private static final FailureTolerance NONE = new FailureTolerance(0, List.of(), List.of());

    /// Computes how many node failures the cluster can tolerate. The result is empty unless `isKnown` is true,
    /// meaning that every shard's Raft leader responded.
    static FailureTolerance of(List<Shard> shards, boolean isKnown) {
        if (!isKnown) return NONE;
        int min = Integer.MAX_VALUE;
        var needed = new TreeSet<String>();
        var endangered = new TreeSet<String>();
        for (var shard : shards) {
            int spare = spare(shard);
            min = Math.min(min, Math.max(0, spare));
            if (spare > 0) continue;
            endangered.add(shard.brokerName());
            voters(shard).stream()
                    .filter(FailureTolerance::counts)
                    .map(Replica::node)
                    .forEach(needed::add);
        }
        return new FailureTolerance(min, List.copyOf(needed), List.copyOf(endangered));
    }

    /// Returns the number of in-sync voters in excess of a majority.
    private static int spare(Shard shard) {
        var voters = voters(shard);
        long inSync = voters.stream().filter(FailureTolerance::counts).count();
        return (int) inSync - (voters.size() / 2 + 1);
    }

    static List<Replica> voters(Shard shard) {
        return shard.replicas().stream().filter(Replica::voter).toList();
    }

    static boolean counts(Replica voter) {
        return voter.inSync() && !voter.role().equals("learner");
    }

    /// Returns a human-readable sentence, or an empty string if the tolerance is unknown.
    String toText() {
        if (mayFail > 0)
            return mayFail == 1
                    ? "the cluster can tolerate the failure of any one node"
                    : "the cluster can tolerate the failure of any " + mayFail + " nodes";
        return mustNotFail.isEmpty()
                ? ""
                : String.join(", ", mustNotFail) + " must not fail now: " + String.join(", ", endangered)
                        + " would become unavailable";
    }
}
