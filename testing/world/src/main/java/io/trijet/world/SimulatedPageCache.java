// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Lane;
import io.trijet.environment.ReadPriority;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Decides which reads of a simulated disk are cold, charges for them, and reports each one that blocks a lane.
///
/// Everything counts as cached until `coldReadTakes` is called. From then on, data leaves the cache when the node
/// releases it, when power fails, and on `evictAll`. Pages have the size of a sector, because simulated files are
/// small, and the kernel reads nothing ahead.
public final class SimulatedPageCache {
    private static final int QUEUE_DEPTH = 16;
    private static final int BACKGROUND_DEPTH = 4;

    private final SimulatedMedium medium;
    private final World world;
    private final RandomGenerator latency;
    /// The time at which each I/O thread becomes idle.
    private final long[] idleNanos = new long[QUEUE_DEPTH];

    /// The paths of missing files that were looked up since the last eviction.
    private final Set<String> knownMissing = new TreeSet<>();

    private Consumer<String> whenLaneBlocked = what -> {
        throw new AssertionError(what);
    };
    private long coldNanos;
    private long lastDeletionNanos;
    private long loadCount;
    private long blockingCount;
    private long coldWriteCount;
    private long bytesRead;

    SimulatedPageCache(SimulatedMedium medium, RandomGenerator latency) {
        this.medium = medium;
        this.latency = latency;
        world = medium.world();
    }

    /// Sets the mean duration of a cold read. Each takes between half and one and a half times as long, so parallel
    /// reads complete in any order.
    public void coldReadTakes(long nanos) {
        coldNanos = nanos;
    }

    /// Evicts the clean pages and the metadata of all files, as a kernel does that is short of memory.
    public void evictAll() {
        medium.forEachFile(FileImage::makeCold);
        knownMissing.clear();
    }

    /// Sets the listener for cold reads that block a lane outside `CachedReads.blocking`. The default throws.
    public void whenLaneBlocked(Consumer<String> listener) {
        whenLaneBlocked = listener;
    }

    /// Returns the number of ranges that were passed to the I/O threads.
    public long loadCount() {
        return loadCount;
    }

    /// Returns the number of cold reads for which the caller has waited, whether allowed or not.
    public long blockingCount() {
        return blockingCount;
    }

    /// Returns the number of bytes that reads have returned, cached or not.
    public long bytesRead() {
        return bytesRead;
    }

    /// Returns the number of writes that have changed only a part of a cold page, which a kernel must read first.
    /// They take no extra time here.
    public long coldWriteCount() {
        return coldWriteCount;
    }

    void write(FileImage file, long position, long bytes) {
        if (splitsColdPage(file, position) || splitsColdPage(file, position + bytes)) coldWriteCount++;
    }

    private static boolean splitsColdPage(FileImage file, long position) {
        return position % FileImage.SECTOR != 0 && position < file.length() && file.isCold(position, 1);
    }

    void read(String path, FileImage file, long position, long bytes) {
        if (coldNanos > 0 && file.isCold(position, bytes)) miss("read", path, file, position, bytes);
        bytesRead += bytes;
    }

    /// Accounts for a call that needs the file's metadata.
    void lookUp(String call, String path, FileImage file) {
        if (coldNanos > 0 && file.isMetadataCold()) miss(call, path, file, 0, 0);
    }

    /// Aborts the current attempt, if any, unless it is cached whether the file exists.
    void checkName(String path, Optional<FileImage> file) {
        if (coldNanos == 0 || CachedReads.mode() != CachedReads.Mode.ABORT) return;
        if (file.isPresent()) lookUp("find", path, file.get());
        else if (!knownMissing.contains(path))
            throw CachedReads.miss(
                    (priority, _, lane, loaded) -> load(priority, () -> knownMissing.add(path), lane, loaded));
    }

    private void miss(String call, String path, FileImage file, long position, long bytes) {
        var mode = CachedReads.mode();
        if (mode == CachedReads.Mode.ABORT)
            throw CachedReads.miss((priority, readAheadBytes, lane, loaded) -> load(
                    priority, () -> file.makeWarm(position, bytes == 0 ? 0 : bytes + readAheadBytes), lane, loaded));
        blockingCount++;
        world.spend(coldNanos);
        file.makeWarm(position, bytes);
        if (mode == CachedReads.Mode.UNDECLARED && world.current() != null)
            whenLaneBlocked.accept("a lane waited for the disk to " + call + " " + path);
    }

    private void load(ReadPriority priority, Runnable fill, Lane lane, Runnable loaded) {
        loadCount++;
        int thread = 0;
        int threadCount = priority == ReadPriority.CLIENT ? QUEUE_DEPTH : BACKGROUND_DEPTH;
        for (int other = 1; other < threadCount; other++) if (idleNanos[other] <= idleNanos[thread]) thread = other;
        idleNanos[thread] = completionNanos(idleNanos[thread]);
        medium.completeAt(idleNanos[thread], () -> {
            fill.run();
            lane.post(loaded);
        });
    }

    /// Returns the time at which an asynchronous deletion completes, after all earlier ones.
    long nextDeletionNanos() {
        lastDeletionNanos = completionNanos(lastDeletionNanos);
        return lastDeletionNanos;
    }

    private long completionNanos(long earliestStartNanos) {
        return Math.max(world.nanos(), earliestStartNanos) + 1 + coldNanos / 2 + latency.nextLong(coldNanos + 1);
    }
}
