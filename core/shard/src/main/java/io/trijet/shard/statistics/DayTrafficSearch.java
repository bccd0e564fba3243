// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import io.trijet.protocol.body.DayTraffic;
import io.trijet.protocol.body.DayTraffic.Row;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the topics, senders and consumer groups with the most traffic over the last day, in steps that yield the lane.
/// Owned by the shard's lane.
public final class DayTrafficSearch {
    /// The maximum number of results per category, ranked by bytes.
    static final int MAX = 1_000;
    /// The number of entries processed in one step.
    private static final int AT_ONCE = 200;
    /// The heap size of an entry once it has become a row.
    private static final int ENTRY_BYTES = 80;

    /// The traffic counts for a name. Several entries may have the same name.
    record Counted(String name, RollingCounts counts) {}

    private final ArrayDeque<Counted> topics;
    private final ArrayDeque<Counted> senders;
    private final ArrayDeque<Counted> consumers;
    private final Map<String, Row> ofTopics = new HashMap<>();
    private final Map<String, Row> ofSenders = new HashMap<>();
    private final Map<String, Row> ofConsumers = new HashMap<>();
    private final int tick;
    private final long heapBytes;

    DayTrafficSearch(List<Counted> topics, List<Counted> senders, List<Counted> consumers, int tick) {
        this.topics = new ArrayDeque<>(topics);
        this.senders = new ArrayDeque<>(senders);
        this.consumers = new ArrayDeque<>(consumers);
        this.tick = tick;
        heapBytes = (long) ENTRY_BYTES * (topics.size() + senders.size() + consumers.size());
    }

    /// Returns the most memory that the search holds.
    public long heapBytes() {
        return heapBytes;
    }

    /// Processes the next batch of entries. Returns false if none was left.
    public boolean step() {
        return addSome(topics, ofTopics) || addSome(senders, ofSenders) || addSome(consumers, ofConsumers);
    }

    private boolean addSome(ArrayDeque<Counted> left, Map<String, Row> rows) {
        if (left.isEmpty()) return false;
        for (int i = 0; i < AT_ONCE && !left.isEmpty(); i++) {
            var next = left.remove();
            var day = next.counts.sums(Window.DAY, tick, 0);
            if (day.messages() > 0) rows.merge(next.name, new Row(next.name, day.messages(), day.bytes()), Row::plus);
        }
        return true;
    }

    public DayTraffic result() {
        return new DayTraffic(greatest(ofTopics), greatest(ofSenders), greatest(ofConsumers));
    }

    private static List<Row> greatest(Map<String, Row> rows) {
        return rows.values().stream()
                .sorted(Comparator.comparingLong(Row::bytes).reversed().thenComparing(Row::name))
                .limit(MAX)
                .toList();
    }
}
