// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import java.util.TreeMap;

/// The log starts whose records may not be fsynced here yet. Such a start must not be applied: a power failure could
/// still lose the timer copies and topic starts that precede it.
///
/// Each start waits only for its own record, so a busy log is deleted too. Owned by the shard's lane.
final class UnsyncedStarts {
    /// Maps a log position to the log start that stays in effect until the log is fsynced up to that position.
    private final TreeMap<Long, Long> keptFrom = new TreeMap<>();

    /// Notes that a record below `end` has replaced the log start `previous`.
    void replaced(long previous, long end) {
        keptFrom.putIfAbsent(end, previous);
    }

    /// Blocks all deletion until the log is fsynced up to `end`, because the record that set the current log start
    /// may be anywhere below it.
    void restart(long end) {
        keptFrom.clear();
        keptFrom.put(end, 0L);
    }

    /// Forgets the log start changes whose records are now fsynced. Returns the position below which the log may be
    /// deleted, given the changes that are not.
    long advance(long persistedEnd) {
        keptFrom.headMap(persistedEnd, true).clear();
        return keptFrom.isEmpty() ? Long.MAX_VALUE : keptFrom.firstEntry().getValue();
    }
}
