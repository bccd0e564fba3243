// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.ColdReadException;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Merges many small index files into few large ones, in steps with pauses, so that the number of open files
/// does not grow with the index.
///
/// The old files serve reads until the new one is durable. A crash, or any other change to the files meanwhile, aborts
/// the merge and loses only its work. Owned by the shard's lane.
final class RunMerger {
    private static final Logger LOG = LoggerFactory.getLogger(RunMerger.class);
    private static final long STEP_NANOS = 500_000;
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();
    /// The backlog at which a merge speeds up: once this many index files are newer than those being merged, the
    /// pauses between merge steps are shortened.
    private static final Tunable BACKLOG_RUNS =
            new Tunable("RunMerger.BACKLOG_RUNS", 8 * MergeRule.FANOUT.standard(), 1);

    private static final Tunable READ_AHEAD_BYTES = new Tunable("RunMerger.READ_AHEAD_BYTES", 1 << 20, 0);

    private final StorageContext context;
    private final RunFiles files;
    private final RunIndex index;
    private final Consumer<IOException> failed;
    private final Set<RunFile> damaged = new HashSet<>();
    private List<RunFile> old = List.of();
    private @Nullable RunDraft draft;
    /// The scope of the current merge and of its fsync; closed if there is none.
    private Scope merge;

    RunMerger(StorageContext context, RunFiles files, RunIndex index, Consumer<IOException> failed) {
        this.context = context;
        this.files = files;
        this.index = index;
        this.failed = failed;
        merge = Scope.closedOn(context.lane());
    }

    /// Begins a merge if there is something to merge and none is running.
    void maybeMerge() {
        if (draft != null) return;
        damaged.retainAll(files.runs());
        var settled = mergeableRuns();
        var range = MergeRule.next(settled.stream().map(RunFile::fileBytes).toList(), context.tuning());
        if (range.isEmpty()) return;
        old = List.copyOf(settled.subList(range.from(), range.until()));
        try {
            if (files.hasRoom(old.stream().mapToLong(RunFile::fileBytes).sum())) begin();
        } catch (IOException e) {
            giveUp(e);
        }
    }

    private void begin() throws IOException {
        var writing = files.draft(old, old.getLast().to(), index.merged(old));
        draft = writing;
        merge = Scope.on(context.lane());
        var job = Job.in(merge, "merging index files", ReadPriority.BACKGROUND, () -> step(writing))
                .readingAhead(() -> context.tuned(READ_AHEAD_BYTES))
                .whenUnreadable(this::giveUp);
        merge.post(job::run);
    }

    /// Aborts a merge that has failed. It is retried after the next file is written.
    private void giveUp(IOException why) {
        if (why instanceof DamagedRunException e) {
            // The file stays. Queries that need the lost entries report the damage.
            LOG.error("damaged index file is not merged file={}", e.run().name());
            damaged.add(e.run());
            context.lane().post(this::maybeMerge);
        } else {
            LOG.warn("merging index files failed, will retry later why={}", why.toString());
        }
        abort();
    }

    /// Returns the files that may be merged: those after the last damaged file, except for the newest ones, whose
    /// fsync may still be in flight.
    private List<RunFile> mergeableRuns() {
        var found = new ArrayList<RunFile>();
        var all = files.runs();
        for (var run : all.subList(0, Math.max(0, all.size() - RunFiles.MAX_UNSYNCED))) {
            if (!run.isDurable()) break;
            if (damaged.contains(run)) found.clear();
            else found.add(run);
        }
        return found;
    }

    /// Lets a file be merged again whose damage was repaired.
    void repaired(RunFile run) {
        damaged.remove(run);
    }

    /// Returns the number of index files that are being merged.
    int sourceCount() {
        return draft == null ? 0 : old.size();
    }

    private Next step(RunDraft writing) throws IOException, ColdReadException {
        if (writing.write(context.clock(), context.clock().nanos() + STEP_NANOS)) return pause();
        var run = writing.end();
        run.file().fsync(merge, Fsynced.then(() -> settle(run), failed));
        return Next.DONE;
    }

    private Next pause() {
        boolean isBehind = files.runs().size() - files.runs().indexOf(old.getLast()) > context.tuned(BACKLOG_RUNS);
        return new Next.At(context.clock().nanos() + (isBehind ? STEP_NANOS : PAUSE_NANOS));
    }

    private void settle(RunFile run) throws IOException {
        var merged = old;
        forget();
        files.replace(merged, run);
        index.replaced(merged, run);
        context.meter().add(StorageMetric.INDEX_RUNS_MERGED, merged.size());
        maybeMerge();
    }

    /// Aborts the current merge and deletes its file. Called before the index files are modified in any other way.
    void abort() {
        var begun = draft;
        if (begun == null) return;
        forget();
        try {
            begun.abort();
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    /// Stops the current merge at shutdown. The next startup deletes its unfinished file.
    void stop() throws IOException {
        var begun = draft;
        forget();
        if (begun != null) begun.close();
    }

    private void forget() {
        merge.close();
        draft = null;
        old = List.of();
    }
}
