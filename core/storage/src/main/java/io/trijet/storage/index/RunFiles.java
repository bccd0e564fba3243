// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.DiskPurpose;
import io.trijet.storage.StartupProgress;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files (runs) of one index, oldest first, which together cover the log up to `position` without a gap.
///
/// A crash may lose some of the newest files. When the index is reopened, it keeps the longest intact sequence from the
/// oldest file on, and the log is reindexed from the end of that sequence. The oldest file is durable before there is a
/// second one and is deleted after all others: otherwise a newer file could be mistaken for the oldest, and the entries
/// before it would be missing. Owned by the shard's lane.
///
/// A merged file replaces several under the name of the first. The files that it covers are deleted once that
/// name is durable; after a crash the rest of them are recognised by the range that they cover.
final class RunFiles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunFiles.class);

    /// The maximum number of index files whose fsync may be outstanding. At startup, only this many of the newest
    /// files must therefore be verified and rewritten.
    static final int MAX_UNSYNCED = 4;

    private static final String DRAFT = "merging";
    private static final String NEXT = "writing";

    private final StorageContext context;
    private final Disk disk;
    private final int magic;
    private final RunFile.Layout layout;
    private final Consumer<IOException> failed;
    private final ArrayList<RunFile> runs = new ArrayList<>();
    private final OpenRuns openRuns;
    private final ObsoleteRuns obsolete;

    private long nextSequence;

    private RunFiles(
            StorageContext context, Disk disk, int magic, RunFile.Layout layout, Consumer<IOException> failed) {
        this.context = context;
        this.disk = disk;
        this.magic = magic;
        this.layout = layout;
        this.failed = failed;
        openRuns = new OpenRuns(disk, context.tuning());
        obsolete = new ObsoleteRuns(disk, context.lane(), failed);
    }

    static RunFiles open(
            StorageContext context, String directory, int magic, RunFile.Layout layout, Consumer<IOException> failed)
            throws IOException {
        var files = new RunFiles(context.withOwnScope(), context.disk().directory(directory), magic, layout, failed);
        files.openAll(directory);
        return files;
    }

    private void openAll(String directory) throws IOException {
        var dropped = new ArrayList<String>();
        var replaced = new ArrayList<String>();
        disk.delete(DRAFT);
        disk.delete(NEXT);
        var names = RunFile.namesIn(disk);
        var progress = new StartupProgress(context.clock(), "opening the index of " + directory, names.size(), "files");
        for (int i = 0; i < names.size(); i++) {
            progress.advance(1);
            boolean isFsynced = i < names.size() - MAX_UNSYNCED;
            var run = dropped.isEmpty()
                    ? RunFile.open(disk, magic, layout, names.get(i), isFsynced)
                    : Optional.<RunFile>empty();
            if (run.isPresent() && isCovered(run.get())) {
                replaced.add(names.get(i));
                run.get().close();
            } else if (run.isPresent() && follows(run.get())) {
                runs.add(run.get());
                run.get().limitBy(openRuns);
                nextSequence = run.get().sequence() + 1;
            } else {
                dropped.add(names.get(i));
                if (run.isPresent()) run.get().close();
            }
        }
        for (int i = dropped.size() - 1; i >= 0; i--) deleteLast(dropped.get(i), runs.isEmpty() && i == 0);
        if (!names.isEmpty()) disk.fsyncNames();
        for (var name : replaced) disk.delete(name);
        if (dropped.isEmpty()) return;
        context.meter().add(StorageMetric.INDEX_RUNS_DROPPED, dropped.size());
        LOG.warn(
                "damaged index files dropped, to be rebuilt from the log directory={} count={} fedAgainFrom={}",
                directory,
                dropped.size(),
                position());
    }

    private boolean follows(RunFile run) {
        return runs.isEmpty() || runs.getLast().to() == run.from();
    }

    /// Returns true if an earlier, merged file already covers the range of `run`.
    private boolean isCovered(RunFile run) {
        return !runs.isEmpty()
                && run.from() < runs.getLast().to()
                && run.to() <= runs.getLast().to();
    }

    private void deleteLast(String name, boolean isOldest) throws IOException {
        if (isOldest) disk.fsyncNames();
        disk.delete(name);
    }

    /// Returns the context of the index, with a scope of its own.
    StorageContext context() {
        return context;
    }

    List<RunFile> runs() {
        return runs;
    }

    /// Returns the log position up to which the index files cover the log.
    long position() {
        return runs.isEmpty() ? 0 : runs.getLast().to();
    }

    /// Returns the log position up to which all index files are durable.
    long durablePosition() {
        long position = 0;
        for (var run : runs.subList(Math.max(0, runs.size() - MAX_UNSYNCED), runs.size())) {
            if (!run.isDurable()) return Math.max(position, run.from());
            position = run.to();
        }
        return position;
    }

    /// Returns true if the disk can hold an index file of this size and still leave a reserve for the log. The log
    /// has priority, because an index can be rebuilt from it.
    boolean hasRoom(long bytes) throws IOException {
        return disk.hasRoom(DiskPurpose.INDEX, bytes);
    }

    /// Starts an index file for the log from `position` to `to`, which `add` makes part of the index. Only one may
    /// be in progress.
    RunDraft begin(long to, RunFile.Content content) throws IOException {
        return begin(position(), to, content);
    }

    private RunDraft begin(long from, long to, RunFile.Content content) throws IOException {
        return new RunDraft(disk, NEXT, magic, new RunFile.Span(nextSequence, from, to), content);
    }

    /// Finishes the file, adds it to the index and starts its fsync in the background. Blocks on an earlier fsync
    /// only if the index's first file is not durable yet, or if more than `MAX_UNSYNCED` fsyncs would be
    /// outstanding.
    RunFile add(RunDraft draft) throws IOException {
        if (runs.size() == 1) fsyncNow(runs.getFirst());
        if (runs.size() >= MAX_UNSYNCED) fsyncNow(runs.get(runs.size() - MAX_UNSYNCED));
        var run = draft.end();
        assert follows(run) : "run from " + run.from() + " does not follow the index's end " + position();
        assert runs.isEmpty() || runs.getFirst().isDurable()
                : "run " + run.name() + " added before the oldest is durable";
        disk.rename(NEXT, run.name());
        nextSequence++;
        runs.add(run);
        var named = settling(run, () -> {
            run.durable();
            run.limitBy(openRuns);
        });
        run.file().fsync(context.lane(), settling(run, () -> disk.fsyncNames(context.lane(), named)));
        return run;
    }

    /// Returns an fsync callback that ignores the result if the index file was deleted in the meantime.
    private Fsynced settling(RunFile run, Fsynced.Next next) {
        return Fsynced.then(
                () -> {
                    if (!run.isClosed()) next.run();
                },
                why -> {
                    if (!run.isClosed()) failed.accept(why);
                });
    }

    private void fsyncNow(RunFile run) throws IOException {
        if (run.isDurable()) return;
        run.file().fsync();
        disk.fsyncNames();
        run.durable();
    }

    /// Starts an index file that will replace the given consecutive files. It covers the log from the start of the
    /// first of them to the position `to`.
    RunDraft draft(List<RunFile> old, long to, RunFile.Content content) throws IOException {
        var first = old.getFirst();
        return new RunDraft(disk, DRAFT, magic, new RunFile.Span(first.sequence(), first.from(), to), content);
    }

    /// Replaces the `old` index files with the merged file `run`, which must be fsynced, and closes them. They are
    /// deleted once its name is durable.
    void replace(List<RunFile> old, RunFile run) throws IOException {
        assert Collections.indexOfSubList(runs, old) >= 0
                : "the " + old.size() + " sources of run " + run.name() + " are no longer consecutive runs";
        disk.rename(DRAFT, run.name());
        run.durable();
        int at = runs.indexOf(old.getFirst());
        runs.subList(at, at + old.size()).clear();
        runs.add(at, run);
        for (var one : old) one.close();
        run.limitBy(openRuns);
        obsolete.add(old.stream().skip(1).map(RunFile::name).toList());
    }

    boolean wouldDeleteBelow(long position) {
        return runs.size() > 1 && runs.get(1).isDurable() && runs.get(1).to() <= position;
    }

    /// Deletes the index files that cover only the log below `position`, in the background. The newest of them
    /// stays, because its state, such as the queues' end offsets, is needed if the next file must be rebuilt.
    void deleteBelow(long position) throws IOException {
        while (wouldDeleteBelow(position)) {
            var oldest = runs.removeFirst();
            oldest.close();
            obsolete.add(List.of(oldest.name()));
        }
    }

    /// Makes the next startup drop this index file and all newer ones.
    void discard(RunFile run, MemorySegment emptyTable) throws IOException {
        run.emptyOnDisk(disk, magic, emptyTable);
    }

    /// Does what the next startup would do after `discard`: deletes the newer files, and opens the empty one.
    void dropFrom(RunFile discarded) throws IOException {
        while (!runs.getLast().equals(discarded)) dropLast();
        obsolete.deleteNow();
        disk.fsyncNames();
        runs.removeLast().close();
        var empty = RunFile.open(disk, magic, layout, discarded.name(), true)
                .orElseThrow(() -> new IOException("the new index file " + discarded.name() + " cannot be read"));
        runs.add(empty);
        empty.limitBy(openRuns);
    }

    /// Deletes the newest file. A crash before the next `fsyncNames` may bring it back.
    void dropLast() throws IOException {
        obsolete.deleteNow();
        var run = runs.removeLast();
        deleteLast(run.name(), runs.isEmpty());
        run.close();
    }

    /// Replaces the newest file by one that ends at `to`, durable on return.
    RunFile shortenLast(long to, RunFile.Content content) throws IOException {
        obsolete.deleteNow();
        var old = List.of(runs.getLast());
        var run = draft(old, to, content).end();
        run.file().fsync();
        replace(old, run);
        disk.fsyncNames();
        return run;
    }

    void fsyncNames() throws IOException {
        disk.fsyncNames();
    }

    /// Deletes everything and restarts at `position` with one file, durable on return.
    void resetTo(long position, RunFile.Content content) throws IOException {
        while (!runs.isEmpty()) dropLast();
        disk.fsyncNames();
        fsyncNow(add(begin(position, position, content)));
    }

    @Override
    public void close() throws IOException {
        for (var run : runs) run.close();
        runs.clear();
    }
}
