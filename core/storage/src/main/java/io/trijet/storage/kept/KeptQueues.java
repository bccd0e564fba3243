// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.storage.index.OlderMessages;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.KeptQueue.First;
import io.trijet.storage.kept.KeptQueue.Located;
import java.io.IOException;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Finds kept messages by queue and offset, across files.
///
/// From its topic's start on, a queue's offsets grow with the log position, so a binary search over the files' tables
/// finds an offset. Every read is safe to abort (`CachedReads`). Owned by the shard's lane.
final class KeptQueues implements OlderMessages {
    private final KeptMessages kept;
    private final KeptFiles files;
    private final QueueSets sets;
    private final ToLongFunction<String> topicStarts;

    /// The queue offsets `[first, end)`.
    record Offsets(long first, long end) {
        Offsets span(Offsets other) {
            return new Offsets(Math.min(first, other.first), Math.max(end, other.end));
        }
    }

    KeptQueues(KeptMessages kept, ToLongFunction<String> topicStarts) {
        this.kept = kept;
        this.files = kept.files();
        this.sets = kept.sets();
        this.topicStarts = topicStarts;
    }

    @Override
    public boolean isEmpty() {
        return files.isEmpty();
    }

    /// Returns the offset of the queue's first message at or above the log position `start`. Corrupt index entries
    /// at the boundary count as being above it. A repeated call reads nothing.
    @Override
    public long firstOffset(QueueKey key, long start) {
        var queue = sets.get(key);
        if (queue == null) return NOTHING;
        var first = queue.first;
        if (first == null || !first.isFor(start)) queue.first = first = findFirst(queue, start);
        return first.offset();
    }

    private First findFirst(KeptQueue queue, long start) {
        int end = files.countBelow(queue.to);
        for (int index = files.indexFrom(Math.max(start, queue.from)); index < end; index++) {
            var file = files.get(index);
            if (!file.queues().has(queue)) continue;
            var extent = kept.extents().of(file, queue);
            if (extent.isEmpty()) return new First(lowerBound(queue, start, index), start, start, file.to());
            long first = start <= file.from()
                    ? extent.get().firstOffset()
                    : kept.extents().boundary(file, extent.get(), start).low();
            if (first < extent.get().end()) return new First(first, start, Math.max(start, file.from()), file.to());
        }
        return new First(NOTHING, start, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /// Estimates the first offset if it lies in the file at `index`, whose table is lost. The result is never too
    /// high, because the messages below it would count as expired.
    private long lowerBound(KeptQueue queue, long start, int index) {
        var earlier = queue.first;
        long bound = Math.max(queue.lowestOffset, endBefore(queue, index));
        if (earlier == null || earlier.minStart() > start || earlier.offset() == NOTHING) return bound;
        return Math.max(bound, earlier.offset());
    }

    private long endBefore(KeptQueue queue, int index) {
        var previous = nearest(queue, index - 1, -1);
        return previous == null ? 0 : previous.extent().end();
    }

    /// Returns offsets that include the queue's unexpired messages in `file`. If its table is lost, they span the
    /// gap between the neighbouring files, unless a copy from another replica shows where they begin or end.
    Offsets offsetsIn(KeptFile file, KeptQueue queue) {
        var extent = kept.extents().of(file, queue);
        if (extent.isPresent())
            return new Offsets(extent.get().firstOffset(), extent.get().end());
        int index = files.indexFrom(file.from());
        var next = nearest(queue, index + 1, files.size());
        long end = next == null ? Long.MAX_VALUE : next.extent().firstOffset();
        long expiredEnd = kept.peerCopies().provenBelow(queue.key, topicStarts.applyAsLong(queue.key.topic()));
        return new Offsets(
                Math.max(endBefore(queue, index), expiredEnd),
                kept.peerCopies().endBelow(queue.key, file.to()).orElse(end));
    }

    @Override
    public void addEntries(QueueKey key, long queueOffset, int maxCount, List<QueueEntry> found) {
        var queue = sets.get(key);
        if (queue == null) return;
        while (found.size() < maxCount) {
            if (read(queue, queueOffset + found.size(), maxCount - found.size(), found)) continue;
            var copy = kept.peerCopies().entry(key, queueOffset + found.size(), topicStarts.applyAsLong(key.topic()));
            if (copy.isEmpty()) break;
            found.add(copy.get());
        }
    }

    /// Appends entries of one file to `found`. Returns false if it stopped at a missing or unreadable one.
    private boolean read(KeptQueue queue, long queueOffset, int maxCount, List<QueueEntry> found) {
        var located = locate(queue, queueOffset);
        if (located == null) return false;
        queue.recent = located;
        try {
            located.extent().read(kept.reader(located.file()), queueOffset, maxCount, found);
            return true;
        } catch (IOException e) {
            kept.unreadable(located.file(), e);
            return false;
        }
    }

    private @Nullable Located locate(KeptQueue queue, long queueOffset) {
        // A topic that was deleted and created again may have the same offset below its start.
        long start = queue.servedFrom(topicStarts.applyAsLong(queue.key.topic()));
        var recent = queue.recent;
        if (recent != null && recent.file().to() <= start) recent = null;
        if (recent != null && recent.extent().has(queueOffset)) return recent;
        int low = files.indexFrom(start);
        int high = files.countBelow(queue.to);
        if (recent != null && recent.extent().end() == queueOffset)
            low = files.indexFrom(recent.file().to());
        // Most readers continue in the next file, or want the oldest message, so the first probe is at the low end.
        for (int middle = low; low < high; middle = (low + high) >>> 1) {
            var probe = nearest(queue, middle, high);
            if (probe == null || queueOffset < probe.extent().firstOffset()) high = middle;
            else if (probe.extent().has(queueOffset)) return probe;
            else low = files.indexFrom(probe.file().to());
        }
        return null;
    }

    /// Returns the queue's first readable extent in the files from index `first` towards `end`, which is exclusive
    /// and may be lower.
    private @Nullable Located nearest(KeptQueue queue, int first, int end) {
        for (int index = first; index != end; index += Integer.signum(end - first)) {
            var file = files.get(index);
            if (!file.queues().has(queue)) continue;
            var extent = kept.extents().of(file, queue);
            if (extent.isPresent()) return new Located(file, extent.get());
        }
        return null;
    }
}
