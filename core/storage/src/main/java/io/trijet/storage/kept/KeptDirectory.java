// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Names, reads and deletes the files in `kept/` for background work, without waiting for the disk.
///
/// Owned by the shard's lane. Deletions run one at a time, in order. They need no fsync: a file that is still there
/// after a restart is deleted again.
final class KeptDirectory {
    /// The name prefix of temporary files that await their deletion.
    static final String DISCARDED = "discarded-";
    /// The name prefix of an empty marker file. All files below the sequence number that follows it are obsolete.
    static final String CLEARED = "cleared-";

    static final Pattern FILE_NAME = Pattern.compile("[0-9]{20}");

    /// The read-ahead for searches in a file's index, which visit one queue after another.
    private static final Tunable INDEX_AHEAD_BYTES = new Tunable("KeptDirectory.INDEX_AHEAD_BYTES", 256 << 10, 0);

    private final Disk disk;
    private final Scope lane;
    private final int readAheadBytes;
    /// The deletions and what waits for them. The first is in progress, and calls `next` when it is done.
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>();

    private @Nullable Consumer<IOException> failureListener;
    private long nextSequence;
    private long clearedBelow;
    private long discardedCount;

    /// Continues with the result of a read.
    interface Then<T> {
        void accept(T result) throws IOException;
    }

    KeptDirectory(Disk disk, Scope lane, Tuning tuning) {
        readAheadBytes = tuning.get(INDEX_AHEAD_BYTES);
        this.disk = disk;
        this.lane = lane;
    }

    /// Sets the listener that is called if the disk fails. The node must then stop.
    void onFailure(Consumer<IOException> listener) {
        failureListener = listener;
    }

    private void fail(IOException why) {
        Objects.requireNonNull(failureListener).accept(why);
    }

    /// Makes sure that new files get at least this sequence number.
    void continueAt(long sequence) {
        nextSequence = Math.max(nextSequence, sequence);
    }

    /// Gives a finished file its final name, which sorts after all others. Passes its sequence number to `then`
    /// once the name is durable.
    void publish(String name, Then<Long> then, Consumer<IOException> failed) throws IOException {
        long sequence = nextSequence++;
        disk.rename(name, KeptFile.name(sequence));
        disk.fsyncNames(lane, Fsynced.then(() -> then.accept(sequence), failed));
    }

    /// Passes the result of `read` to `then`, at once if its data is cached. Gives up when `isWanted` turns false.
    <T> void read(BooleanSupplier isWanted, CachedReads.Read<T, IOException> read, Then<T> then) {
        Job.in(lane, "reading a kept file", ReadPriority.BACKGROUND, () -> {
                    if (isWanted.getAsBoolean()) then.accept(CachedReads.attempt(read));
                    return Next.DONE;
                })
                .readingAhead(() -> readAheadBytes)
                .whenUnreadable(this::fail)
                .run();
    }

    /// Deletes a file whose name is never used again.
    void delete(String name) {
        enqueue(() -> disk.delete(name, lane, this::next, this::fail));
    }

    /// Deletes a temporary file if it exists. Its name is free on return.
    void discard(String name) throws IOException {
        if (!disk.exists(name)) return;
        var unique = DISCARDED + discardedCount++;
        try {
            disk.rename(name, unique);
        } catch (IOException _) {
            // The disk may be too full for a new name.
            CachedReads.blockingStep(() -> disk.delete(name));
            return;
        }
        delete(unique);
    }

    /// Durably declares all files obsolete, with a single fsync unless the disk is full, and deletes them.
    /// `listed` names those that were in use, in descending log order.
    void clear(List<String> listed) throws IOException {
        clearedBelow = ++nextSequence;
        if (isFull() && !makeRoom(listed)) return;
        var marker = CLEARED + KeptFile.name(clearedBelow);
        disk.replace(marker, MemorySegment.ofArray(new byte[0]));
        listed.forEach(this::delete);
        enqueue(() -> disk.fsyncNames(lane, Fsynced.then(this::next, this::fail)));
        delete(marker);
    }

    private boolean isFull() throws IOException {
        return !disk.hasRoom(DiskPurpose.METADATA, 0);
    }

    /// Deletes files until a marker fits, and returns false if it does not although none is left. Blocks.
    ///
    /// Unlisted files go first, and each deletion is durable before the next, so that a crash leaves no gap.
    private boolean makeRoom(List<String> listed) throws IOException {
        var names = new LinkedHashSet<>(CachedReads.blocking(this::fileNames));
        listed.forEach(names::addLast);
        for (var name : names) {
            CachedReads.blockingStep(() -> disk.delete(name));
            disk.fsyncNames();
            if (!isFull()) return true;
        }
        return false;
    }

    /// Returns the names of the finished files on disk, sorted.
    List<String> fileNames() throws IOException {
        return disk.names().stream().filter(FILE_NAME.asMatchPredicate()).toList();
    }

    /// Returns true if the file was named before the last `clear`.
    boolean isCleared(long sequence) {
        return sequence < clearedBelow;
    }

    boolean isDeleting() {
        return !pending.isEmpty();
    }

    /// Runs `task` once all earlier deletions are complete.
    void afterDeletions(Runnable task) {
        enqueue(() -> {
            task.run();
            next();
        });
    }

    private void enqueue(Runnable step) {
        pending.add(step);
        if (pending.size() == 1) step.run();
    }

    private void next() {
        pending.remove();
        if (!pending.isEmpty()) pending.element().run();
    }
}
