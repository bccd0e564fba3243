// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import java.util.TreeMap;

/// The log starts whose records may not be fsynced here yet. Such a start must not be applied: a power failure could
/// still lose the timer copies and topic starts that precede it.
///
/// Each start waits only for its own record, so a busy log is deleted too. Owned by the shard's lane.
final class UnsyncedStarts {
    /// The changes of the log start that are not durable yet. Each key is the position up to which the log must be
    /// fsynced; its value is the previous log start, which applies until then.
    private final TreeMap<Long, Long> keptFrom = new TreeMap<>();

    /// Records a change of the log start. The old start, `previous`, stays in effect until the log is fsynced up to
    /// `end`.
    void replaced(long previous, long end) {
        keptFrom.putIfAbsent(end, previous);
    }

    /// Blocks all deletion until the log is fsynced up to `end`, because the record that set the current log start
    /// may be anywhere below it.
    void restart(long end) {
        keptFrom.clear();
        keptFrom.put(end, 0L);
    }

    /// Returns the position up to which the log may be deleted, now that it is fsynced up to `persistedEnd`. This
    /// is the latest log start whose record is durable, or `Long.MAX_VALUE` if no change is waiting for an fsync.
    long advance(long persistedEnd) {
        keptFrom.headMap(persistedEnd, true).clear();
        return keptFrom.isEmpty() ? Long.MAX_VALUE : keptFrom.firstEntry().getValue();
    }
}
