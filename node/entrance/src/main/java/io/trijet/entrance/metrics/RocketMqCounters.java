// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Metric;
import io.trijet.shard.view.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The node's counters, exported again under RocketMQ's metric names so that dashboards built for RocketMQ show data.
/// They are per node, without the labels `topic` and `consumer_group`.
final class RocketMqCounters {
    /// The counters to export, keyed by their RocketMQ name without `_total`.
    private static final Map<String, Metric> NAMES = new TreeMap<>(Map.of(
            "rocketmq_messages_in", BrokerMetric.MESSAGES_IN,
            "rocketmq_messages_out", BrokerMetric.MESSAGES_OUT,
            "rocketmq_throughput_in", BrokerMetric.MESSAGE_BYTES_IN,
            "rocketmq_throughput_out", BrokerMetric.MESSAGE_BYTES_OUT,
            "rocketmq_send_to_dlq_messages", BrokerMetric.MESSAGES_DEAD));

    private RocketMqCounters() {}

    /// Returns those of the node's counters that have a RocketMQ equivalent, under RocketMQ's names.
    static List<MetricSnapshot> of(MetricSnapshots own, NodeView view) {
        var labels = labels(view);
        var found = new ArrayList<MetricSnapshot>();
        for (var entry : NAMES.entrySet()) {
            var name = Meters.name(entry.getValue());
            for (var snapshot : own)
                if (snapshot instanceof CounterSnapshot counter
                        && counter.getMetadata().getName().equals(name))
                    found.add(renamed(entry.getKey(), entry.getValue(), counter, labels));
        }
        return found;
    }

    /// Returns the labels that identify the node in RocketMQ's metrics.
    static Labels labels(NodeView view) {
        return Labels.of(
                "cluster",
                view.cluster(),
                "node_type",
                "broker",
                "node_id",
                view.self().name());
    }

    private static CounterSnapshot renamed(String name, Metric metric, CounterSnapshot counter, Labels labels) {
        double value = counter.getDataPoints().stream()
                .mapToDouble(CounterDataPointSnapshot::getValue)
                .sum();
        return CounterSnapshot.builder()
                .name(name)
                .help(metric.meaning())
                .dataPoint(CounterDataPointSnapshot.builder()
                        .value(value)
                        .labels(labels)
                        .build())
                .build();
    }
}
