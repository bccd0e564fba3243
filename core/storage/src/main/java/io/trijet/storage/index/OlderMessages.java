// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.ArrayList;
import java.util.List;

/// Messages that are kept although the log no longer has their records: the location of each, by queue and offset.
///
/// Owned by the shard's lane.
public interface OlderMessages {
    /// The result of `firstOffset` for a queue without messages retained beyond the commit log.
    long NOTHING = Long.MAX_VALUE;

    /// The implementation for a log that retains no messages below its start.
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
        public void addEntries(QueueKey queue, long queueOffset, int maxCount, List<QueueEntry> found) {}
    };

    boolean isEmpty();

    /// Returns the first offset whose record lies at or above `start`; `NOTHING` if there is none.
    long firstOffset(QueueKey queue, long start);

    /// Extends `found`, whose entries start at `queueOffset`, to at most `maxCount` entries. Stops at the end of the
    /// messages retained beyond the commit log, or at a corrupt entry.
    void addEntries(QueueKey queue, long queueOffset, int maxCount, List<QueueEntry> found);

    /// Returns the entries that `addEntries` finds.
    default List<QueueEntry> get(QueueKey queue, long queueOffset, int maxCount) {
        var found = new ArrayList<QueueEntry>();
        addEntries(queue, queueOffset, maxCount, found);
        return found;
    }
}
