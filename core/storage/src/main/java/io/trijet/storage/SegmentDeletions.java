// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Disk;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Deletes the files of segments that have left the log. Unlinking a large file is slow, so an I/O thread does it.
///
/// A file is renamed before it is passed to that thread, because a truncated or reset log may need the name again
/// before the deletion completes. Recovery deletes what a crash or shutdown leaves behind. Owned by the log's lane.
final class SegmentDeletions {
    private static final String PREFIX = "deleted-";

    private final StorageContext context;
    private final Disk disk;
    private final Consumer<IOException> failed;
    private final Job job;
    /// The start positions of the files that wait for their turn, and still have their names.
    private final NavigableSet<Long> waiting = new TreeSet<>();

    private Fsynced.Next whenDone = () -> {};
    /// The number of asynchronous operations in progress.
    private int busyCount;

    private boolean needsFsync;

    SegmentDeletions(StorageContext context, Disk disk, Consumer<IOException> failed) {
        this.context = context;
        this.disk = disk;
        this.failed = failed;
        job = Job.in(context.lane(), "deleting segments", ReadPriority.BACKGROUND, this::step)
                .whenUnreadable(failed);
    }

    /// Sets the listener that runs whenever the last deletion has become durable.
    void onDone(Fsynced.Next listener) {
        whenDone = listener;
    }

    /// Returns true until the space of all deleted segments is free.
    boolean isBusy() {
        return busyCount > 0 || job.isActive();
    }

    /// Returns an upper bound on the number of files whose space is not free yet.
    int pendingCount() {
        return waiting.size() + busyCount;
    }

    /// Schedules the deletion of a segment's file. Its name stays in use until then, or until `freeNamesFrom`.
    void add(long start) {
        waiting.add(start);
        if (isBusy()) return;
        busyCount++;
        context.lane().post(this::completed);
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /// Deletes the oldest file that waits for its turn. Blocks; durable on return.
    void deleteOldestNow() throws IOException {
        var name = Segment.name(waiting.removeFirst());
        CachedReads.blockingStep(() -> disk.delete(name));
        disk.fsyncNames();
    }

    int countNamesFrom(long position) {
        return waiting.tailSet(position).size();
    }

    /// Frees the names of the scheduled segments that begin at or above `position`, newest first, so that a crash
    /// leaves no gap. Durable on return.
    void freeNamesFrom(long position) throws IOException {
        while (waiting.ceiling(position) != null) delete(waiting.removeLast());
        disk.fsyncNames();
    }

    private void delete(long start) throws IOException {
        var name = Segment.name(start);
        needsFsync = true;
        try {
            disk.rename(name, PREFIX + name);
        } catch (IOException _) {
            // The file is missing, or the disk is too full for a new name.
            CachedReads.blockingStep(() -> disk.delete(name));
            return;
        }
        busyCount++;
        disk.delete(PREFIX + name, context.lane(), this::completed, failed);
    }

    private void completed() {
        busyCount--;
        job.run();
    }

    private Next step() throws IOException, ColdReadException {
        if (busyCount > 0) return Next.DONE;
        if (!waiting.isEmpty()) {
            loadMetadata(waiting.first());
            delete(waiting.removeFirst());
            return busyCount > 0 ? Next.DONE : Next.MORE;
        }
        if (needsFsync) fsync();
        else whenDone.run();
        return Next.DONE;
    }

    /// Makes sure that renaming the file does not wait for the disk.
    private void loadMetadata(long start) throws ColdReadException {
        try {
            CachedReads.attemptStep(() -> disk.open(Segment.name(start)).close());
        } catch (IOException _) {
            // A file that cannot be opened is deleted all the same.
        }
    }

    private void fsync() {
        needsFsync = false;
        busyCount++;
        disk.fsyncNames(context.lane(), Fsynced.then(this::completed, failed));
    }

    /// Deletes the scheduled and the renamed files, and the segments that begin at `starts`. Blocks; durable on
    /// return.
    void deleteNow(List<Long> starts) throws IOException {
        waiting.addAll(starts);
        var names = new ArrayList<String>();
        for (var name : disk.names()) if (name.startsWith(PREFIX)) names.add(name);
        while (!waiting.isEmpty()) names.add(Segment.name(waiting.removeLast()));
        var progress = new StartupProgress(context.clock(), "deleting segments", names.size(), "files");
        for (var name : names) {
            disk.delete(name);
            progress.advance(1);
        }
        if (!names.isEmpty()) disk.fsyncNames();
    }
}
