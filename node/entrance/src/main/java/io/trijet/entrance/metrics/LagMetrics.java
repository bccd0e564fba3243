// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import io.trijet.shard.view.NodeView;

/// Writes the gauges per consumer group and topic as Prometheus text. There can be hundreds of thousands, so each line
/// is written as it is computed, instead of collected for the library's writer. Not shared between scrapes.
final class LagMetrics {
    private final NodeView view;
    private final Labels nodeLabels;
    private final MetricLines out;
    private boolean isAnyInFlight;

    LagMetrics(NodeView view, MetricLines out) {
        this.view = view;
        this.out = out;
        nodeLabels = RocketMqCounters.labels(view);
    }

    /// Writes the lag gauges. Each takes its own pass over the offsets, because a gauge's lines must be adjacent.
    void write(LagAges.Scrape ages) {
        TopicLag.forEach(
                view,
                lag -> ages.millis(lag)
                        .ifPresent(millis -> line(
                                "rocketmq_consumer_lag_latency",
                                "Age of the oldest unconsumed message in milliseconds, accurate to one scrape interval or 2 %.",
                                lag,
                                millis)));
        ages.end();
        TopicLag.forEach(view, this::messages);
        if (isAnyInFlight) TopicLag.forEach(view, this::inFlight);
    }

    private void messages(TopicLag lag) {
        isAnyInFlight |= lag.inFlight() > 0;
        line("rocketmq_consumer_lag_messages", "Messages not yet consumed.", lag, (double) lag.messages());
    }

    private void inFlight(TopicLag lag) {
        if (lag.inFlight() == 0) return;
        line("rocketmq_consumer_inflight_messages", "Unacknowledged popped messages; absent if none.", lag, (double)
                lag.inFlight());
    }

    private void line(String gauge, String help, TopicLag lag, double value) {
        var labels = nodeLabels
                .add("consumer_group", lag.series().group())
                .add("topic", lag.series().topic());
        out.write(gauge, help, labels, value);
    }
}
