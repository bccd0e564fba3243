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
    public static boolean isSettled(List<ReplicationReport> reports) {
        return !reports.isEmpty()
                && !reports.getFirst().shards().isEmpty()
                && reports.stream()
                        .noneMatch(report -> report.doors().equals("shut")
                                || !report.unready().isEmpty())
                && reports.getFirst().shards().stream().allMatch(shard -> isSettled(shard.brokerName(), reports));
    }

    private static boolean isSettled(String shard, List<ReplicationReport> reports) {
        var rows =
                reports.stream().flatMap(report -> report.shard(shard).stream()).toList();
        var leading = rows.stream().filter(ShardReport::leads).toList();
        if (rows.size() != reports.size() || leading.size() != 1) return false;
        var leader = leading.getFirst();
        return leader.leader().isPresent()
                && rows.stream().allMatch(row -> row.leader().equals(leader.leader()))
                && leader.replicas().stream()
                        .allMatch(replica -> replica.inSync().orElse(false));
    }
}
