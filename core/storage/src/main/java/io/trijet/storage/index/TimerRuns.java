// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tuning;
import io.trijet.storage.index.TimerRun.Summary;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/// The files of the timer index, oldest first. Each knows the highest floor of the newer ones, below which it holds
/// only completed timers. Owned by `TimerIndex`.
final class TimerRuns {
    private final RunFiles files;
    private final Tuning tuning;
    private List<TimerRun> runs = List.of();

    TimerRuns(RunFiles files, Tuning tuning) {
        this.files = files;
        this.tuning = tuning;
    }

    /// Follows a change of the index's files. Returns false if there was none.
    boolean refresh() throws IOException {
        var known = new HashMap<RunFile, TimerRun>();
        for (var run : runs) known.put(run.file(), run);
        var now = new ArrayList<TimerRun>();
        for (var file : files.runs()) {
            var run = known.get(file);
            now.add(run != null ? run : new TimerRun(file));
        }
        if (now.equals(runs)) return false;
        runs = List.copyOf(now);
        var highest = TimerKey.FIRST;
        for (var run : runs.reversed()) {
            run.raiseFloor(highest);
            highest = run.floor();
        }
        return true;
    }

    /// Follows a change that may have removed the newest files, and with them the reason for the floors.
    void reload() throws IOException {
        runs = List.of();
        refresh();
    }

    /// Returns the files as an immutable list.
    List<TimerRun> list() {
        return runs;
    }

    Summary newestSummary() {
        return runs.isEmpty() ? Summary.NOTHING : runs.getLast().summary();
    }

    /// Returns the summary of the file before the given one; empty for the oldest.
    Optional<Summary> summaryBefore(RunFile file) {
        int at = files.runs().indexOf(file);
        return at > 0 ? Optional.of(runs.get(at - 1).summary()) : Optional.empty();
    }

    /// Returns the content of a file that merges the `old` ones.
    RunFile.Content merged(List<RunFile> old) {
        var merged = runs.stream().filter(run -> old.contains(run.file())).toList();
        boolean hasOlder = runs.getFirst() != merged.getFirst();
        return new MergedTimers(
                new TimerMerge(merged, tuning), hasOlder, merged.getLast().summary(), tuning);
    }

    /// Returns a reader of all files, from `key` on.
    TimerMerge from(TimerKey key) {
        return new TimerMerge(runs, key, tuning);
    }

    /// Returns a reader that is at the entry with this key; empty if no file has one.
    Optional<TimerMerge> at(TimerKey key) throws IOException {
        // Neither the timer nor its mark can be in a file that ends before its message.
        int oldest = Bisection.first(runs, run -> run.file().to() > key.position());
        var found = new TimerMerge(runs.subList(oldest, runs.size()), key, tuning);
        return found.next() && found.key().equals(key) ? Optional.of(found) : Optional.empty();
    }
}
