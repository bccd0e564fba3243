// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import io.trijet.runtime.pagecache.PageCache.Residency;
import java.lang.foreign.MemorySegment;

/// Finds out whether the reads of one open file are cached. Owned by one thread.
///
/// `mincore` is exact, starts no I/O and works on any kernel, but it is a second system call for each read. A read with
/// `RWF_NOWAIT` costs nothing extra, but if it misses, the caller submits the I/O, regardless of its priority. The
/// probe therefore uses the first until the file has had many hits in a row, and then the second until it fails.
final class CacheProbe {
    static final int HOT_AFTER_HITS = 1024;

    /// The mapping grows in large steps. It is never accessed, so it takes only address space.
    private static final long MAPPING_STEP_BYTES = 1 << 28;

    private final int descriptor;
    private long address;
    private long mappedBytes;
    private int hitCount;

    CacheProbe(int descriptor) {
        this.descriptor = descriptor;
    }

    /// Fills `target` and returns true if the file is hot and the range is cached.
    boolean readIfHot(long position, MemorySegment target) {
        if (hitCount < HOT_AFTER_HITS || !PageCache.canReadInto(target)) return false;
        if (PageCache.readWithoutWaiting(descriptor, position, target)) return true;
        hitCount = 0;
        return false;
    }

    /// Looks up the bytes `[from, to)`. Pages after the end of the file are cold.
    Residency residency(long from, long to) {
        if (to > mappedBytes && !mapUpTo(to)) return Residency.UNKNOWN;
        var found = PageCache.residency(address + from, to - from);
        hitCount = found == Residency.CACHED ? Math.min(hitCount + 1, HOT_AFTER_HITS) : 0;
        return found;
    }

    private boolean mapUpTo(long end) {
        close();
        PageCache.disableImplicitIo(descriptor);
        long bytes = Math.ceilDiv(end, MAPPING_STEP_BYTES) * MAPPING_STEP_BYTES;
        address = PageCache.map(descriptor, bytes);
        if (address == PageCache.MAP_FAILED) return false;
        mappedBytes = bytes;
        return true;
    }

    void close() {
        if (mappedBytes > 0) PageCache.unmap(address, mappedBytes);
        mappedBytes = 0;
    }
}
