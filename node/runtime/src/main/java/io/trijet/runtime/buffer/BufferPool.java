// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import io.netty.buffer.PooledByteBufAllocator;

/// The one pool from which all connections of clients and members take their buffers, so that each can reuse what
/// another has freed. With a small heap, Netty's default allocator takes each buffer above 16 KiB from the system and
/// zeroes it.
public final class BufferPool {
    /// The minimum number of bytes charged for a pending write, however small. This limits the number of pending
    /// writes, each of which also takes about 300 bytes of heap.
    public static final int MIN_WRITE_BYTES = 4 << 10;

    /// The allocator gets one arena for each multiple of this heap size. Arenas cannot share free space, so their
    /// number scales with memory, not with the event loops.
    private static final long HEAP_BYTES_PER_ARENA = 400L << 20;

    /// The number of free buffers that each thread caches per size class: `CACHED_SMALL` below 32 KiB, and
    /// `CACHED_LARGE` at 32 KiB.
    private static final int CACHED_SMALL = 64;
    private static final int CACHED_LARGE = 8;

    public static final PooledByteBufAllocator ALLOCATOR = create(Runtime.getRuntime());

    private BufferPool() {}

    private static PooledByteBufAllocator create(Runtime runtime) {
        int arenas = Math.clamp(runtime.maxMemory() / HEAP_BYTES_PER_ARENA, 1, runtime.availableProcessors());
        return new PooledByteBufAllocator(
                true,
                arenas,
                arenas,
                PooledByteBufAllocator.defaultPageSize(),
                PooledByteBufAllocator.defaultMaxOrder(),
                CACHED_SMALL,
                CACHED_LARGE,
                false);
    }
}
