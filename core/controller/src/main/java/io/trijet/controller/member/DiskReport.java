// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeConfig;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A node's report on its disk. `shardBytes` is the size of its replica of each shard, by shard number.
///
/// ```
///  0       8      16
///  ├ total ┼ used ┼ 8 for each shard ─┤
/// ```
record DiskReport(long totalBytes, long usedBytes, List<Long> shardBytes) {
    /// The largest reportable size, chosen so that sums over a whole cluster fit in a `long`.
    private static final long MAX_BYTES = 1L << 56;

    private static final int FIXED = 2;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    DiskReport {
        shardBytes = List.copyOf(shardBytes);
    }

    /// Creates a report from the file system's figures, clamped because some network file systems report exbibytes
    /// or zero.
    static DiskReport of(long totalBytes, long usableBytes, List<Long> shardBytes) {
        long total = totalBytes <= 0 ? MAX_BYTES : Math.min(totalBytes, MAX_BYTES);
        return new DiskReport(total, Math.clamp(totalBytes - usableBytes, 0, total), shardBytes);
    }

    boolean isPossible() {
        return totalBytes > 0
                && totalBytes <= MAX_BYTES
                && usedBytes >= 0
                && usedBytes <= totalBytes
                && shardBytes.stream().allMatch(bytes -> bytes >= 0 && bytes <= MAX_BYTES);
    }

    /// Returns the size of the node's replica of a shard, or 0 if the node does not have the shard yet.
    long bytesOf(int shard) {
        return shard < shardBytes.size() ? shardBytes.get(shard) : 0;
    }

    MemorySegment encode() {
        var bytes = MemorySegment.ofArray(new byte[Long.BYTES * (FIXED + shardBytes.size())]);
        bytes.setAtIndex(LONG, 0, totalBytes);
        bytes.setAtIndex(LONG, 1, usedBytes);
        for (int shard = 0; shard < shardBytes.size(); shard++)
            bytes.setAtIndex(LONG, FIXED + shard, shardBytes.get(shard));
        return bytes;
    }

    /// Decodes a report; returns empty if it is malformed.
    static Optional<DiskReport> decode(MemorySegment bytes) {
        long count = bytes.byteSize() / Long.BYTES;
        boolean isWhole = bytes.byteSize() % Long.BYTES == 0;
        if (!isWhole || count < FIXED || count > FIXED + NodeConfig.MAX_SHARDS) return Optional.empty();
        long[] values = bytes.toArray(LONG);
        var shardBytes = Arrays.stream(values, FIXED, values.length).boxed().toList();
        return Optional.of(new DiskReport(values[0], values[1], shardBytes)).filter(DiskReport::isPossible);
    }
}
