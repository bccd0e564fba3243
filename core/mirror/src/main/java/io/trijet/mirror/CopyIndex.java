// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Where this mirror's copies are in a queue of the destination, as far as it remembers, so that they need not be read
/// back. It may forget any.
final class CopyIndex {
    static final int MOST_RUNS = 1_000;

    /// The copies from `begin` up to `end` are of consecutive originals, of which the first has `mark`.
    record Run(long begin, long end, CopyMark mark) {
        CopyMark at(long offset) {
            return mark.plus(offset - begin);
        }
    }

    private final TreeMap<Long, Run> runs = new TreeMap<>();

    void add(long offset, CopyMark mark) {
        var there = at(offset);
        if (there.isPresent() && there.get().at(offset).equals(mark)) return;
        // The queue has lost its end, or was made anew.
        if (there.isPresent()) runs.clear();
        var before = at(offset - 1).filter(run -> run.at(offset).equals(mark));
        var run = before.orElse(new Run(offset, offset, mark));
        runs.put(run.begin, new Run(run.begin, offset + 1, run.mark));
        if (runs.size() > MOST_RUNS) runs.pollFirstEntry();
    }

    Optional<Run> at(long offset) {
        return Optional.ofNullable(runs.floorEntry(offset))
                .map(Map.Entry::getValue)
                .filter(run -> offset < run.end);
    }
}
