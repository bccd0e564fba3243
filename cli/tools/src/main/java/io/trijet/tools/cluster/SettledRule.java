// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cluster;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import java.util.List;

/// Decides from all nodes' reports on their shards whether a cluster is stable. Pure.
public final class SettledRule {
    private SettledRule() {}

    /// Returns whether every shard has one leader known to all nodes, all replicas are in sync, and every node is
    /// ready and accepts clients. A node still rejects clients briefly after it regains a majority.
    public static boolean isSettled(List<ReplicationReport> accounts) {
        return !accounts.isEmpty()
                && !accounts.getFirst().shards().isEmpty()
                && accounts.stream()
                        .noneMatch(account -> account.doors().equals("shut")
                                || !account.unready().isEmpty())
                && accounts.getFirst().shards().stream().allMatch(shard -> isSettled(shard.brokerName(), accounts));
    }

    private static boolean isSettled(String shard, List<ReplicationReport> accounts) {
        var rows = accounts.stream()
                .flatMap(account -> account.shard(shard).stream())
                .toList();
        var leading = rows.stream().filter(ShardReport::leads).toList();
        if (rows.size() != accounts.size() || leading.size() != 1) return false;
        var leader = leading.getFirst();
        return leader.leader().isPresent()
                && rows.stream().allMatch(row -> row.leader().equals(leader.leader()))
                && leader.replicas().stream()
                        .allMatch(replica -> replica.inSync().orElse(false));
    }
}
