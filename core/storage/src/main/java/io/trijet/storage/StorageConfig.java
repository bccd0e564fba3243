// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.storage.record.RecordLayout;
import java.time.Duration;

/// Settings of one log. `segmentBytes` must be equal on all members, because padding is part of the log.
///
/// - `segmentBytes`: size of a segment, fixed when the directory is formatted.
/// - `maxRecordBytes`: the largest record, header included; a larger append is rejected.
/// - `batchBytes`: the number of appended bytes after which they are written even before the pass ends; the same amount
///   of the log's end can be read from memory.
/// - `fillAheadBytes`: how far ahead of the writer the files are filled with zeros.
/// - `markInterval`: maximum age of the durable mark on the disk.
/// - `verifyAll`: check every record below the mark at start, not only those of the last segment.
/// - `scrub`: background check for damage.
/// - `diverged`: limits for truncated tails.
/// - `cacheBytes`: how much of the log's end stays in the page cache.
public record StorageConfig(
        long segmentBytes,
        int maxRecordBytes,
        int batchBytes,
        int fillAheadBytes,
        Duration markInterval,
        boolean verifyAll,
        ScrubConfig scrub,
        DivergedLimits diverged,
        long cacheBytes) {
    /// The default amount of the newest log data that stays in the page cache. Consumers that lag by less than this
    /// amount need no disk reads.
    public static final long CACHE_BYTES = 256L << 20;

    /// The largest record that any version writes, other than padding.
    public static final int MAX_RECORD_BYTES = 17 << 20;

    private static final int MIB = 1 << 20;
    private static final long MAX_SEGMENT_BYTES = 1L << 30;

    public StorageConfig {
        if (segmentBytes % 512 != 0 || segmentBytes < 1024 || segmentBytes > MAX_SEGMENT_BYTES)
            throw new IllegalArgumentException(
                    "segment-size must be a multiple of 512 from 1024 to 1073741824, was " + segmentBytes);
        if (maxRecordBytes < 64 || maxRecordBytes > segmentBytes - RecordLayout.HEADER_BYTES)
            throw new IllegalArgumentException("the maximum record size must be 64 to "
                    + (segmentBytes - RecordLayout.HEADER_BYTES) + ", was " + maxRecordBytes);
        if (batchBytes < 512)
            throw new IllegalArgumentException("a batch must have at least 512 bytes, was " + batchBytes);
        if (fillAheadBytes < 0 || fillAheadBytes > segmentBytes)
            throw new IllegalArgumentException("the preallocated bytes must be between 0 and segment-size "
                    + segmentBytes + ", was " + fillAheadBytes);
        if (markInterval.isNegative() || markInterval.compareTo(Duration.ofSeconds(10)) > 0)
            throw new IllegalArgumentException("the durable mark interval must be 0 to 10 s, was " + markInterval);
        if (cacheBytes < 0) throw new IllegalArgumentException("cache-bytes must not be negative, was " + cacheBytes);
    }

    public StorageConfig(
            long segmentBytes,
            int maxRecordBytes,
            int batchBytes,
            int fillAheadBytes,
            Duration markInterval,
            boolean verifyAll) {
        this(
                segmentBytes,
                maxRecordBytes,
                batchBytes,
                fillAheadBytes,
                markInterval,
                verifyAll,
                ScrubConfig.defaults(),
                DivergedLimits.defaults(),
                CACHE_BYTES);
    }

    /// Returns the maximum size of a record's payload.
    public int maxPayloadBytes() {
        return maxRecordBytes - RecordLayout.HEADER_BYTES;
    }

    public StorageConfig withScrub(ScrubConfig other) {
        return with(other, diverged, cacheBytes);
    }

    public StorageConfig withDiverged(DivergedLimits other) {
        return with(scrub, other, cacheBytes);
    }

    public StorageConfig withCache(long bytes) {
        return with(scrub, diverged, bytes);
    }

    private StorageConfig with(ScrubConfig newScrub, DivergedLimits newDiverged, long newCacheBytes) {
        return new StorageConfig(
                segmentBytes,
                maxRecordBytes,
                batchBytes,
                fillAheadBytes,
                markInterval,
                verifyAll,
                newScrub,
                newDiverged,
                newCacheBytes);
    }

    /// Returns the default settings with segments of 1 GiB, which suit a server.
    public static StorageConfig forServer() {
        return withSegments(MAX_SEGMENT_BYTES);
    }

    /// Returns the default settings with segments of 64 MiB, which suit a laptop.
    public static StorageConfig forLaptop() {
        return withSegments(64L * MIB);
    }

    /// Returns the default settings for the given segment size.
    public static StorageConfig withSegments(long segmentBytes) {
        int maxRecord = (int) Math.min(segmentBytes - RecordLayout.HEADER_BYTES, MAX_RECORD_BYTES);
        int fillAhead = (int) Math.min(segmentBytes, 16L * MIB);
        int batch = (int) Math.min(segmentBytes, 4L * MIB);
        return new StorageConfig(segmentBytes, maxRecord, batch, fillAhead, Duration.ofMillis(100), false);
    }
}
