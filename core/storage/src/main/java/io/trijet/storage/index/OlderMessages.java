// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.List;

/// Messages that are kept although the log no longer has their records: the location of each, by queue and offset.
///
/// Owned by the shard's lane.
public interface OlderMessages {
    /// The first offset of a queue of which nothing is kept.
    long NOTHING = Long.MAX_VALUE;

    /// For queues that begin where the log does.
    OlderMessages NONE = new OlderMessages() {
        @Override
        public boolean isEmpty() {
            return true;
        }

        @Override
        public long firstOffset(QueueKey queue, long start) {
            return NOTHING;
        }

        @Override
        public List<QueueEntry> get(QueueKey queue, long queueOffset, int maxCount) {
            return List.of();
        }
    };

    boolean isEmpty();

    /// The first offset whose record lies at or above `start`; `NOTHING` if there is none.
    long firstOffset(QueueKey queue, long start);

    /// At most `maxCount` entries from this offset on. Fewer, if what is kept ends before, or is damaged there.
    List<QueueEntry> get(QueueKey queue, long queueOffset, int maxCount);
}
