// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A cache of the offsets of this mirror's copies in a destination queue, so that they need not be read back. Any entry
/// may be evicted. The entries are valid as long as the bookmarks of the queue's copiers hold.
final class CopyIndex {
    static final Tunable MAX_RUNS = new Tunable("CopyIndex.MAX_RUNS", 1_000, 1);

    /// A range of destination offsets, from `begin` up to `end`, that holds copies of consecutive source messages.
    /// `mark` is the source location of the first.
    record Run(long begin, long end, CopyMark mark) {
        CopyMark at(long offset) {
            return mark.plus(offset - begin);
        }
    }

    private final TreeMap<Long, Run> runs = new TreeMap<>();
    private final int maxRuns;
    private long clearCount;

    CopyIndex(Tuning tuning) {
        maxRuns = tuning.get(MAX_RUNS);
    }

    void add(long offset, CopyMark mark) {
        var there = at(offset);
        if (there.isPresent() && there.get().at(offset).equals(mark)) return;
        // Another message is cached at this offset, so the queue was truncated or recreated.
        if (there.isPresent()) clear();
        var before = at(offset - 1).filter(run -> run.at(offset).equals(mark));
        var run = before.orElse(new Run(offset, offset, mark));
        runs.put(run.begin, new Run(run.begin, offset + 1, run.mark));
        if (runs.size() > maxRuns) runs.pollFirstEntry();
    }

    /// Evicts all entries. Called when the destination queue or one of its source queues may have been truncated or
    /// recreated.
    void clear() {
        runs.clear();
        clearCount++;
    }

    long clearCount() {
        return clearCount;
    }

    Optional<Run> at(long offset) {
        return Optional.ofNullable(runs.floorEntry(offset))
                .map(Map.Entry::getValue)
                .filter(run -> offset < run.end);
    }
}
