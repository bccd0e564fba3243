// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A pool of buffers for reading the log's files: one per concurrent reader. Thread-safe.
final class ReadBuffers {
    private static final Tunable STEP_BYTES = new Tunable("ReadBuffers.STEP_BYTES", 1 << 16, Long.BYTES);
    /// The size of the largest pooled buffer, which is enough for the largest message allowed by default.
    private static final Tunable MAX_KEPT_BYTES = new Tunable("ReadBuffers.MAX_KEPT_BYTES", 8 << 20, 1);

    private final ConcurrentLinkedQueue<MemorySegment> free = new ConcurrentLinkedQueue<>();
    private final int stepBytes;
    private final int maxKeptBytes;

    ReadBuffers(Tuning tuning) {
        stepBytes = tuning.get(STEP_BYTES);
        maxKeptBytes = Math.max(stepBytes, tuning.get(MAX_KEPT_BYTES));
    }

    /// Returns an uncleared buffer of at least `bytes`. The caller must pass it to `release` exactly once.
    MemorySegment take(long bytes) {
        var found = free.poll();
        if (found != null && found.byteSize() >= bytes) return found;
        return Arena.ofAuto().allocate((bytes + stepBytes - 1) / stepBytes * stepBytes, Long.BYTES);
    }

    void release(MemorySegment buffer) {
        if (buffer.byteSize() <= maxKeptBytes) free.add(buffer);
    }
}
