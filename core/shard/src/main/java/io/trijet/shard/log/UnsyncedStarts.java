// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import java.util.TreeMap;

/// The log starts whose records may not be fsynced here yet. Such a start must not be applied: a power failure could
/// still lose the timer copies and topic starts that precede it.
///
/// Each start waits only for its own record, so a busy log is deleted too. Owned by the shard's lane.
final class UnsyncedStarts {
    /// Until the log is fsynced up to the key, it is kept from the value on.
    private final TreeMap<Long, Long> keptFrom = new TreeMap<>();

    /// A record below `end` has replaced the start `previous`.
    void replaced(long previous, long end) {
        keptFrom.putIfAbsent(end, previous);
    }

    /// All that is known of the current start is that its record lies below `end`.
    void restart(long end) {
        keptFrom.clear();
        keptFrom.put(end, 0L);
    }

    /// Forgets the starts that are fsynced, and returns how far the others let the log be deleted.
    long advance(long persistedEnd) {
        keptFrom.headMap(persistedEnd, true).clear();
        return keptFrom.isEmpty() ? Long.MAX_VALUE : keptFrom.firstEntry().getValue();
    }
}
