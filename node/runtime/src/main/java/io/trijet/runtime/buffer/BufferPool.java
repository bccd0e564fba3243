// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import io.netty.buffer.PooledByteBufAllocator;

/// The one pool from which all connections of clients and members take their buffers, so that each can reuse what
/// another has freed. With a small heap, Netty's default allocator takes each buffer above 16 KiB from the system and
/// zeroes it.
public final class BufferPool {
    /// A write that waits also has about 300 bytes of objects on the heap. Counting it as this much bounds those too.
    public static final int MIN_WRITE_BYTES = 4 << 10;

    /// An arena cannot use another's free space, so their number follows the memory, and not the event loops.
    private static final long HEAP_BYTES_PER_ARENA = 400L << 20;

    /// Free buffers that each thread keeps of each size, below 32 KiB and of that size.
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
