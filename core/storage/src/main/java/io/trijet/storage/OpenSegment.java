// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Reference-counted open file of a segment, with its memory mapping once that is needed. Both are closed with
/// the last reference, never while in use.
///
/// Owned by the log's lane, except for `release`, which any thread may call.
final class OpenSegment {
    private final DiskFile file;
    private final long size;
    private final AtomicInteger holders = new AtomicInteger(1);
    private @Nullable Arena arena;
    private MemorySegment mapped = MemorySegment.NULL;

    OpenSegment(DiskFile file, long size) {
        this.file = file;
        this.size = size;
    }

    DiskFile file() {
        return file;
    }

    /// Returns a memory mapping of the whole file, creating it on first use.
    @SuppressWarnings("MustBeClosedChecker") // Closed with the last holder.
    MemorySegment mapped() throws IOException {
        if (arena == null) {
            var created = Arena.ofShared();
            mapped = file.map(size, created);
            arena = created;
        }
        return mapped;
    }

    /// Acquires a reference, which the caller must `release`.
    OpenSegment hold() {
        holders.incrementAndGet();
        return this;
    }

    void release() {
        int remaining = holders.decrementAndGet();
        assert remaining >= 0 : "negative reference count " + remaining;
        if (remaining > 0) return;
        try {
            if (arena != null) arena.close();
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
