// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;

/// Releases the page cache behind the log's end, in steps. Otherwise the kernel would keep the whole growing log in
/// memory until memory runs short, and use a previously untouched page for each page written.
///
/// Pages that are read again later are cached again, and left to the kernel. Owned by the log's lane.
final class PageCacheRelease {
    /// The maximum number of bytes released at once: a multiple of every page size, and large enough to need few
    /// system calls.
    private static final Tunable MAX_STEP_BYTES = new Tunable("PageCacheRelease.MAX_STEP_BYTES", 4 << 20, 4096);

    private final Segments segments;
    private final long cacheBytes;
    private final long stepBytes;

    private long next;

    PageCacheRelease(Segments segments, long cacheBytes, long end, Tuning tuning) {
        this.segments = segments;
        this.cacheBytes = cacheBytes;
        this.stepBytes = Math.min(tuning.get(MAX_STEP_BYTES), segments.segmentBytes());
        this.next = stepOf(end);
    }

    /// Releases the cached pages of the durable log, except for the last `cacheBytes` below `persistedEnd`.
    void follow(long persistedEnd) throws IOException {
        while (next + stepBytes <= persistedEnd - cacheBytes) {
            var segment = segments.at(next);
            if (segment.isEmpty()) {
                // The log was reset to another position.
                next = stepOf(persistedEnd);
                return;
            }
            long end = Math.min(next + stepBytes, segment.get().end());
            segment.get().releaseCache(next, end - next);
            next = end;
        }
    }

    /// Rewinds after a truncation at `end`, so that the pages rewritten there are released again.
    void truncateTo(long end) {
        next = Math.min(next, stepOf(end));
    }

    /// Rounds `position` down to a step boundary, counted from the start of its segment.
    private long stepOf(long position) {
        return position - (position - segments.startOf(position)) % stepBytes;
    }
}
