// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.QueueCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The queues of a topic that producers write to, in the order of its route. Pure.
///
/// Text form: `broker-a=8,broker-b=8`. A broker name contains neither a comma nor an equals sign.
public record QueueSet(List<Range> ranges) {
    /// A Trijet-specific header field of a route response, which lists the queues that a FIFO topic originally had.
    /// `KeyPlacement` uses it to keep most message groups on their queues when queues are added or removed. It is
    /// absent for topics that do not use this placement.
    public static final String ORIGINAL_FIELD = "trijetOriginalQueues";

    /// The queues 0 to `count - 1` of one shard.
    public record Range(String broker, int count) {}

    /// One queue of the set.
    public record Slot(String broker, int queueId) {}

    public QueueSet {
        ranges = List.copyOf(ranges);
    }

    /// Returns the set of the writable queues in `queues`.
    public static QueueSet of(List<QueueCounts> queues) {
        return new QueueSet(queues.stream()
                .filter(each -> Permission.isWritable(each.permission()) && each.writeQueues() > 0)
                .map(each -> new Range(each.brokerName(), each.writeQueues()))
                .toList());
    }

    /// Parses the text form. Returns empty if it is malformed or has no queue.
    public static Optional<QueueSet> parse(String text) {
        var ranges = new ArrayList<Range>();
        for (var part : text.split(",", -1)) {
            int equals = part.indexOf('=');
            if (equals < 1 || !part.substring(equals + 1).matches("[1-9][0-9]{0,4}")) return Optional.empty();
            ranges.add(new Range(part.substring(0, equals), Integer.parseInt(part.substring(equals + 1))));
        }
        return Optional.of(new QueueSet(ranges));
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public int size() {
        int size = 0;
        for (var range : ranges) size += range.count;
        return size;
    }

    /// Returns the number of the set's queues on this shard.
    public int countOn(String broker) {
        for (var range : ranges) if (range.broker.equals(broker)) return range.count;
        return 0;
    }

    public boolean contains(Slot slot) {
        return slot.queueId < countOn(slot.broker);
    }

    /// Returns the number of queues that are in both sets.
    public int countShared(QueueSet other) {
        int shared = 0;
        for (var range : ranges) shared += Math.min(range.count, other.countOn(range.broker));
        return shared;
    }

    /// Returns the queue at this index, counting across all shards.
    public Slot slot(int index) {
        int left = index;
        for (var range : ranges) {
            if (left < range.count) return new Slot(range.broker, left);
            left -= range.count;
        }
        throw new IndexOutOfBoundsException("queue " + index + " of " + this);
    }

    @Override
    public String toString() {
        return ranges.stream().map(range -> range.broker + "=" + range.count).collect(Collectors.joining(","));
    }
}
