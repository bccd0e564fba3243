// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.trijet.broker.log.QueuePlace;
import io.trijet.shard.view.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The messages of a topic that a consumer group has yet to consume, over all shards. Not shared between scrapes.
final class TopicLag {
    /// The labels that identify a lag's time series.
    record Series(String group, String topic) {}

    private final Series series;
    private final Map<String, List<QueuePlace>> oldest = new TreeMap<>();
    private long messages;
    private long inFlight;
    private long fingerprint;

    private TopicLag(Series series) {
        this.series = series;
    }

    /// Visits the lag of every consumer group on each of its topics, ordered by group and topic. Only one group's
    /// values are in memory at a time.
    static void forEach(NodeView view, Consumer<TopicLag> visitor) {
        var groups = new TreeSet<String>();
        for (var shard : view.shards()) groups.addAll(shard.state().groupsWithOffsets());
        for (var group : groups) {
            var byTopic = new TreeMap<String, TopicLag>();
            for (var shard : view.shards())
                shard.forEachLag(
                        group,
                        lag -> byTopic.computeIfAbsent(
                                        lag.queue().topic(), topic -> new TopicLag(new Series(group, topic)))
                                .add(shard.name(), lag));
            byTopic.values().forEach(visitor);
        }
    }

    private void add(String shard, NodeView.Lag lag) {
        if (lag.messages() == 0) return;
        messages += lag.messages();
        inFlight += lag.inFlight();
        oldest.computeIfAbsent(shard, _ -> new ArrayList<>()).add(new QueuePlace(lag.queue(), lag.oldestOffset()));
        for (long part : new long[] {shard.hashCode(), lag.queue().queueId(), lag.oldestOffset()})
            fingerprint = (fingerprint + part) * 0x9E3779B97F4A7C15L;
    }

    Series series() {
        return series;
    }

    long messages() {
        return messages;
    }

    long inFlight() {
        return inFlight;
    }

    /// Returns the oldest unconsumed message of each lagging queue, by shard.
    Map<String, List<QueuePlace>> oldest() {
        return oldest;
    }

    /// Returns a hash of the queues' oldest unconsumed offsets, which changes when the group makes progress.
    long fingerprint() {
        return fingerprint;
    }
}
