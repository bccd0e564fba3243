// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A pool of buffers for reading the log's files: one per concurrent reader. Thread-safe.
final class ReadBuffers {
    private static final int STEP_BYTES = 1 << 16;
    /// Enough for the largest message allowed by default. Larger buffers are not kept.
    private static final int MAX_KEPT_BYTES = 8 << 20;

    private final ConcurrentLinkedQueue<MemorySegment> free = new ConcurrentLinkedQueue<>();

    /// A buffer of at least so many bytes, not cleared. Must be given back once.
    MemorySegment take(long bytes) {
        var found = free.poll();
        if (found != null && found.byteSize() >= bytes) return found;
        return Arena.ofAuto().allocate((bytes + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES, Long.BYTES);
    }

    void giveBack(MemorySegment buffer) {
        if (buffer.byteSize() <= MAX_KEPT_BYTES) free.add(buffer);
    }
}
