// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.storage.index.QueueKey;
import java.util.Comparator;
import java.util.OptionalLong;
import java.util.SortedMap;

/// The messages that were dropped, by consumer group, topic and reason. Immutable. A total outlives its group and its
/// topic, because their deletion is one of the reasons.
///
/// A group's *watermark* in a queue is the offset below which no further message is counted. It is needed only while
/// the group's own offset is lower or missing, and is deleted with the offsets.
public final class DropTable {
    /// The sentinel offset that clears a group's watermark in a queue. Messages below a watermark are not counted
    /// again when they are dropped.
    public static final long NO_WATERMARK = -1;

    static final DropTable EMPTY = new DropTable(StateSizes.DROPS.empty(), NestedMap.empty(StateSizes.OFFSETS));

    /// The key of a total of dropped messages.
    public record Key(String group, String topic, DropReason reason) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::group).thenComparing(Key::topic).thenComparing(Key::reason);

        public static Key of(Drop drop) {
            return new Key(drop.group(), drop.topic(), drop.reason());
        }

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private final SizedMap<Key, Drop> totals;
    private final NestedMap<QueueKey, Long> watermarks;

    private DropTable(SizedMap<Key, Drop> totals, NestedMap<QueueKey, Long> watermarks) {
        this.totals = totals;
        this.watermarks = watermarks;
    }

    public SortedMap<Key, Drop> totals() {
        return totals.map();
    }

    public OptionalLong watermark(String group, QueueKey queue) {
        var watermark = watermarks.get(group, queue);
        return watermark == null ? OptionalLong.empty() : OptionalLong.of(watermark);
    }

    public SortedMap<QueueKey, Long> watermarksOf(String group) {
        return watermarks.of(group);
    }

    NestedMap<QueueKey, Long> watermarks() {
        return watermarks;
    }

    public long bytes() {
        return totals.bytes() + watermarks.bytes();
    }

    DropTable after(StateChange.Dropped change) {
        var sums = totals;
        for (var drop : change.drops()) {
            var before = sums.get(Key.of(drop));
            var total = before == null ? drop : before.plus(drop);
            sums = sums.with(Key.of(total), total);
        }
        var marks = watermarks;
        for (var each : change.watermarks())
            marks = each.queueOffset() == NO_WATERMARK
                    ? marks.without(each.group(), each.queue())
                    : marks.with(each.group(), each.queue(), each.queueOffset());
        return new DropTable(sums, marks);
    }

    DropTable withoutTotalsUntil(long millis) {
        var left = totals;
        for (var total : totals.values()) if (total.lastMillis() <= millis) left = left.without(Key.of(total));
        return new DropTable(left, watermarks);
    }

    DropTable withoutWatermarks(String group) {
        return new DropTable(totals, watermarks.without(group));
    }

    DropTable withoutWatermarks(String group, QueueKey first, QueueKey end) {
        return new DropTable(totals, watermarks.withoutRange(group, first, end));
    }

    DropTable withoutWatermarks(QueueKey first, QueueKey end) {
        return new DropTable(totals, watermarks.withoutRange(first, end));
    }
}
