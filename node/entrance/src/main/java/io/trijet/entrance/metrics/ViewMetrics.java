// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.trijet.environment.Metric;
import io.trijet.replication.Leadership;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationView;
import io.trijet.replication.ReplicationView.ReplicaView;
import io.trijet.shard.view.NodeView;
import io.trijet.shard.view.NodeView.ClientView;
import io.trijet.shard.view.NodeView.ShardView;
import io.trijet.shard.view.Rejection;
import io.trijet.storage.StorageMetric;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Metrics that a scrape reads from the node's view: positions, lag, roles, and those of RocketMQ's exported metrics
/// that have the same meaning, under RocketMQ's names. Not shared between scrapes.
public final class ViewMetrics {
    /// The names of the gauges that are computed at scrape time, overriding the values that the shards record.
    /// Those values would be wrong, because shards overwrite each other's and a former leader's go stale.
    static final Set<String> REPLACED = Stream.of(
                    StorageMetric.DAMAGED_RANGES,
                    ReplicationMetric.SAFE_END,
                    ReplicationMetric.TERM,
                    ReplicationMetric.UNSAFE_BYTES,
                    ReplicationMetric.FURTHEST_LAG_BYTES,
                    ReplicationMetric.IN_SYNC_REPLICAS)
            .map(Meters::name)
            .collect(Collectors.toUnmodifiableSet());

    private static final int READ_WRITE = 6;
    private static final int READ_ONLY = 4;

    private final Map<String, GaugeSnapshot.Builder> gauges = new LinkedHashMap<>();
    private final NodeView view;

    private ViewMetrics(NodeView view) {
        this.view = view;
    }

    static List<MetricSnapshot> of(NodeView view) {
        var metrics = new ViewMetrics(view);
        metrics.node();
        for (var shard : view.shards()) {
            metrics.log(shard);
            metrics.replicas(shard.replication());
            metrics.rejections(shard);
        }
        metrics.sums();
        metrics.leaderSums();
        metrics.rocketMq();
        var snapshots = new ArrayList<MetricSnapshot>();
        metrics.gauges.values().forEach(gauge -> snapshots.add(gauge.build()));
        return snapshots;
    }

    private void node() {
        gauge("trijet_serving", "1 once the node serves clients.", view.serving() ? 1 : 0, Labels.EMPTY);
        gauge(
                "trijet_doors_open",
                "0 while clients are rejected: no quorum or stalled disk.",
                view.shutBecause().isEmpty() ? 1 : 0,
                Labels.EMPTY);
        gauge("trijet_disk_used_ratio", "Used fraction of the data disk.", view.diskUsed(), Labels.EMPTY);
        gauge("trijet_clients", "Registered clients.", view.clients().size(), Labels.EMPTY);
    }

    private void log(ShardView shard) {
        var log = shard.replication();
        var labels = Labels.of("group", shard.name());
        gauge("trijet_log_start_bytes", "Log start position.", log.start(), labels);
        gauge("trijet_log_end_bytes", "End of the written log.", log.end(), labels);
        gauge("trijet_log_persisted_end_bytes", "End of the fsynced log.", log.persistedEnd(), labels);
        gauge(
                "trijet_log_safe_end_bytes",
                "End of the committed log (safe end, high watermark).",
                log.safeEnd(),
                labels);
        gauge("trijet_log_indexed_end_bytes", "End of the log visible to consumers.", shard.indexedEnd(), labels);
        gauge("trijet_term", "Current term.", log.leadership().term(), labels);
        boolean leads = log.leadership() instanceof Leadership.Leading;
        gauge("trijet_node_role", "1 for this node's role.", leads ? 1 : 0, labels.add("role", "leader"));
        gauge("trijet_node_role", "1 for this node's role.", leads ? 0 : 1, labels.add("role", "follower"));
    }

    /// Adds the gauges per replica. Only the leader knows the other replicas' progress; a follower reports only its
    /// own.
    private void replicas(ReplicationView view) {
        boolean leads = view.leadership() instanceof Leadership.Leading;
        var shardLabels = Labels.of("group", view.shard());
        long inSync = 0;
        for (var replica : view.replicas()) {
            var labels = shardLabels.add("peer", replica.node().name());
            boolean isOther = !replica.node().equals(view.self());
            gauge(
                    "trijet_replica_silent_seconds",
                    "Time since the replica's last heartbeat.",
                    replica.silentMillis() / 1e3,
                    labels);
            if (isOther && !leads) continue;
            if (isOther && replica.inSync()) inSync++;
            gauge("trijet_replication_lag_bytes", "The replica's lag.", replica.lagBytes(), labels);
            gauge(
                    "trijet_replica_in_sync",
                    "1 if the replica is connected and caught up.",
                    replica.inSync() ? 1 : 0,
                    labels);
        }
        if (leads) gauge("trijet_in_sync_replicas", "In-sync followers, reported by the leader.", inSync, shardLabels);
    }

    private void rejections(ShardView shard) {
        for (var kind : Rejection.Kind.values()) {
            boolean isRejected = shard.rejections().stream().anyMatch(rejection -> rejection.kind() == kind);
            gauge(
                    "trijet_refuses",
                    "1 while this node rejects all sends, some sends or some pulls of a broker name; see /health/ready.",
                    isRejected ? 1 : 0,
                    Labels.of("group", shard.name(), "what", kind.word()));
        }
    }

    /// Adds the node-wide gauges that aggregate over all shards.
    private void sums() {
        long damaged = 0;
        long safeEnds = 0;
        long term = 0;
        for (var shard : view.shards()) {
            damaged += shard.damage().size();
            safeEnds += shard.replication().safeEnd();
            term = Math.max(term, shard.replication().leadership().term());
        }
        gauge(StorageMetric.DAMAGED_RANGES, damaged);
        gauge(ReplicationMetric.SAFE_END, safeEnds);
        gauge(ReplicationMetric.TERM, term);
    }

    /// Adds the gauges that aggregate over the shards that this node leads. They are omitted if it leads none, so
    /// that no stale value is exported.
    private void leaderSums() {
        long unsafe = 0;
        long furthestLag = 0;
        long inSync = Long.MAX_VALUE;
        for (var shard : view.shards()) {
            var log = shard.replication();
            if (!(log.leadership() instanceof Leadership.Leading)) continue;
            var others = log.replicas().stream()
                    .filter(replica -> !replica.node().equals(log.self()))
                    .toList();
            unsafe += log.end() - log.safeEnd();
            for (var other : others) furthestLag = Math.max(furthestLag, other.lagBytes());
            inSync =
                    Math.min(inSync, others.stream().filter(ReplicaView::inSync).count());
        }
        if (inSync == Long.MAX_VALUE) return;
        gauge(ReplicationMetric.UNSAFE_BYTES, unsafe);
        gauge(ReplicationMetric.FURTHEST_LAG_BYTES, furthestLag);
        gauge(ReplicationMetric.IN_SYNC_REPLICAS, inSync);
    }

    private void gauge(Metric metric, long value) {
        gauge(Meters.name(metric), metric.meaning(), value, Labels.EMPTY);
    }

    /// Adds RocketMQ's gauges. They are per node, so the values of all shards are summed.
    private void rocketMq() {
        boolean leads = false;
        double toFlush = 0;
        double toDispatch = 0;
        double size = 0;
        for (var shard : view.shards()) {
            var replication = shard.replication();
            boolean takesSends =
                    shard.rejections().stream().noneMatch(rejection -> rejection.kind() == Rejection.Kind.SENDS);
            leads |= takesSends && replication.leadership() instanceof Leadership.Leading;
            toFlush += replication.end() - replication.persistedEnd();
            toDispatch += Math.max(0, replication.safeEnd() - shard.indexedEnd());
            size += replication.end() - replication.start();
        }
        var labels = RocketMqCounters.labels(view);
        gauge("rocketmq_broker_permission", "6 read-write, 4 read-only.", leads ? READ_WRITE : READ_ONLY, labels);
        long producers = count(client -> !client.producerGroups().isEmpty());
        gauge("rocketmq_producer_connections", "Producers registered here.", producers, labels);
        long consumers = count(client -> !client.consumerGroups().isEmpty());
        gauge("rocketmq_consumer_connections", "Consumers registered here.", consumers, labels);
        gauge("rocketmq_topic_number", "Topics.", view.topics().size(), labels);
        gauge(
                "rocketmq_consumer_group_number",
                "Consumer groups.",
                view.subscriptionGroups().size(),
                labels);
        gauge("rocketmq_storage_flush_behind_bytes", "Written but not yet fsynced.", toFlush, labels);
        gauge("rocketmq_storage_dispatch_behind_bytes", "Committed but not yet served.", toDispatch, labels);
        gauge("rocketmq_storage_size_bytes", "Log size.", size, labels);
    }

    private long count(Predicate<ClientView> wanted) {
        return view.clients().stream().filter(wanted).count();
    }

    private void gauge(String name, String help, long value, Labels labels) {
        gauge(name, help, (double) value, labels);
    }

    private void gauge(String name, String help, double value, Labels labels) {
        var point = GaugeDataPointSnapshot.builder().value(value).labels(labels).build();
        gauges.computeIfAbsent(name, _ -> GaugeSnapshot.builder().name(name).help(help))
                .dataPoint(point);
    }
}
