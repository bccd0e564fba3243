// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import io.trijet.cluster.config.NodeConfig;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A node's memory limit for replicated state, and the state size of each shard that it leads, by shard number.
///
/// ```
///  0       8
///  ├ limit ┼ (shard 1, bytes 8)… ┤
/// ```
record MemoryReport(long limitBytes, SortedMap<Integer, Long> ledBytes) {
    private static final int SHARD_BYTES = 1 + Long.BYTES;

    MemorySegment encode() {
        var out =
                ByteBuffer.allocate(Long.BYTES + SHARD_BYTES * ledBytes.size()).putLong(limitBytes);
        ledBytes.forEach((shard, bytes) -> out.put(shard.byteValue()).putLong(bytes));
        return MemorySegment.ofArray(out.array());
    }

    /// Decodes a report; returns empty if it is malformed.
    static Optional<MemoryReport> decode(MemorySegment message) {
        if (message.byteSize() % SHARD_BYTES != Long.BYTES) return Optional.empty();
        var in = message.asByteBuffer();
        long limitBytes = in.getLong();
        var led = new TreeMap<Integer, Long>();
        while (in.hasRemaining()) {
            int shard = Byte.toUnsignedInt(in.get());
            long bytes = in.getLong();
            if (shard >= NodeConfig.MAX_SHARDS || bytes < 0) return Optional.empty();
            led.put(shard, bytes);
        }
        return limitBytes > 0 ? Optional.of(new MemoryReport(limitBytes, led)) : Optional.empty();
    }
}
