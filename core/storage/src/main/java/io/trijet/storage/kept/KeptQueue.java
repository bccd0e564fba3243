// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.storage.index.QueueKey;
import org.jspecify.annotations.Nullable;

/// What a shard remembers about a queue that has kept messages. Its size does not depend on the number of files.
///
/// Owned by the shard's lane.
final class KeptQueue {
    /// The heap that an instance takes with its key and its map entry, excluding the characters of the topic name.
    static final int HEAP_BYTES = 300;

    final QueueKey key;
    /// The queue's bit in each `QueueSet`.
    final int id;
    /// The number of sets that contain the queue.
    int setCount;
    /// No file outside the log range `[from, to)` has the queue, and none has an offset below `lowestOffset`.
    long from = Long.MAX_VALUE;

    long to;
    long lowestOffset = Long.MAX_VALUE;
    /// The extent that was read last, in which a consumer usually continues.
    @Nullable
    Located recent;
    /// The last computed first offset.
    @Nullable
    First first;

    record Located(KeptFile file, KeptExtent extent) {}

    /// The queue's first offset for any topic start from `minStart` to `maxStart`. It depends only on the files
    /// below the position `filesTo`.
    record First(long offset, long minStart, long maxStart, long filesTo) {
        boolean isFor(long start) {
            return minStart <= start && start <= maxStart;
        }
    }

    KeptQueue(QueueKey key, int id) {
        this.key = key;
        this.id = id;
    }

    /// Returns a position below which no file has a message of the queue that is served from `topicStart` on.
    long servedFrom(long topicStart) {
        return first != null && first.isFor(topicStart) ? first.filesTo - 1 : Math.max(from, topicStart);
    }

    void include(KeptShape shape, KeptExtent extent) {
        from = Math.min(from, shape.from());
        to = Math.max(to, shape.to());
        lowestOffset = Math.min(lowestOffset, extent.firstOffset());
        if (first != null && extent.firstOffset() < first.offset && shape.to() > first.minStart) first = null;
    }

    /// Invalidates what depends on a file that is being added, trimmed or removed. The first offset stays as a
    /// lower bound, in case a table is lost.
    void changed(KeptFile file) {
        if (recent != null && (recent.file == file || recent.file.isTrimmed())) recent = null;
        if (first != null && file.from() <= first.filesTo && file.to() > first.minStart)
            first = new First(first.offset, first.minStart, Long.MIN_VALUE, Long.MIN_VALUE);
    }
}
