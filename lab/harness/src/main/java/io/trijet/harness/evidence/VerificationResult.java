// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of checking the replicas against the acknowledged messages, once all nodes are running and in sync. Each
/// count is that of the worst replica.
///
/// `replicasIdentical` is null if only one replica was checked.
public record VerificationResult(
        long lost,
        long duplicated,
        long outOfOrder,
        @Nullable Boolean replicasIdentical) {
    private static final Duration CATCHES_UP_WITHIN = Duration.ofSeconds(30);
    private static final Duration RESPONDS_WITHIN = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(20);

    public static VerificationResult of(
            ClusterPlan plan, NodeApiClient http, String topic, List<Acknowledged> acknowledged)
            throws IOException, InterruptedException {
        awaitCaughtUp(plan, http);
        var replicas = plan.nodes().stream().map(ReadBack.Replica::of).toList();
        return of(replicas, topic, acknowledged, areIdentical(plan, http));
    }

    /// Waits until every replica reaches the highest commit position among them, because an in-sync follower may
    /// still be a round trip behind. On timeout, the replicas are verified as they are.
    private static void awaitCaughtUp(ClusterPlan plan, NodeApiClient http) throws IOException, InterruptedException {
        var owed = new HashMap<String, Long>();
        for (var row : rows(plan, http)) owed.merge(row.brokerName(), row.safeEnd(), Math::max);
        Polling.until(
                CATCHES_UP_WITHIN,
                POLL,
                () -> rows(plan, http).stream()
                        .allMatch(row -> row.safeEnd() >= owed.getOrDefault(row.brokerName(), 0L)));
    }

    private static List<ShardReport> rows(ClusterPlan plan, NodeApiClient http)
            throws IOException, InterruptedException {
        return reports(plan, http).values().stream()
                .flatMap(report -> report.shards().stream())
                .filter(VerificationResult::isReplica)
                .toList();
    }

    private static boolean isReplica(ShardReport row) {
        return !row.role().equals("none");
    }

    /// Returns the sum of this result and the result for another topic of the same cluster.
    public VerificationResult and(VerificationResult other) {
        return new VerificationResult(
                lost + other.lost,
                duplicated + other.duplicated,
                outOfOrder + other.outOfOrder,
                Boolean.FALSE.equals(replicasIdentical) ? replicasIdentical : other.replicasIdentical);
    }

    /// Verifies a single replica without comparing logs, for example one of another broker product.
    public static VerificationResult of(ReadBack.Replica replica, String topic, List<Acknowledged> acknowledged)
            throws IOException, InterruptedException {
        return of(List.of(replica), topic, acknowledged, null);
    }

    private static VerificationResult of(
            List<ReadBack.Replica> replicas,
            String topic,
            List<Acknowledged> acknowledged,
            @Nullable Boolean areIdentical)
            throws IOException, InterruptedException {
        var expectation = new Expectation(acknowledged);
        long lost = 0;
        long duplicated = 0;
        long outOfOrder = 0;
        try (var readBack = new ReadBack()) {
            for (var replica : replicas) {
                var tally = new ReplicaTally(replica.name(), expectation);
                readBack.readTopic(
                        replica,
                        topic,
                        expectation.queues(),
                        (queue, offset, body) -> tally.message(queue, offset, MessageBody.read(body)));
                var result = tally.result();
                lost = Math.max(lost, result.lost() + result.misplaced() + result.corrupt());
                duplicated = Math.max(duplicated, result.duplicated());
                outOfOrder = Math.max(outOfOrder, result.outOfOrder());
            }
        }
        return new VerificationResult(lost, duplicated, outOfOrder, areIdentical);
    }

    /// Returns whether the committed logs of all nodes in the plan are identical. Throws if a node does not
    /// respond.
    public static boolean areIdentical(ClusterPlan plan, NodeApiClient http) throws IOException, InterruptedException {
        return areIdentical(http, plan.brokerNames(), reports(plan, http));
    }

    private static Map<NodePlan, ReplicationReport> reports(ClusterPlan plan, NodeApiClient http)
            throws IOException, InterruptedException {
        var reports = new HashMap<NodePlan, ReplicationReport>();
        for (var node : plan.nodes()) {
            try {
                reports.put(node, http.replication(node, RESPONDS_WITHIN));
            } catch (NodeApiClient.Rejected e) {
                throw new IOException(node.name() + " did not report its status: " + e.detail(), e);
            }
        }
        return reports;
    }

    /// Returns whether the nodes' logs are equal byte for byte in the committed range that all of them hold.
    /// `reports` has each node's response to `/v1/replication`.
    public static boolean areIdentical(
            NodeApiClient http, Collection<String> brokerNames, Map<NodePlan, ReplicationReport> reports)
            throws IOException, InterruptedException {
        for (var brokerName : brokerNames) {
            long from = 0;
            long to = Long.MAX_VALUE;
            var holders = new ArrayList<NodePlan>();
            for (var report : reports.entrySet()) {
                var row = report.getValue()
                        .shard(brokerName)
                        .filter(VerificationResult::isReplica)
                        .orElse(null);
                if (row == null) continue;
                holders.add(report.getKey());
                from = Math.max(from, row.start());
                to = Math.min(to, row.safeEnd());
            }
            if (holders.isEmpty() || to <= from) continue;
            var checksums = new HashSet<String>();
            for (var node : holders) checksums.add(http.checksum(node, brokerName, from, to));
            if (checksums.size() != 1) return false;
        }
        return true;
    }
}
