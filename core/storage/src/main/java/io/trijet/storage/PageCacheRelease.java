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
    /// Largest step: a multiple of every page size, with few system calls.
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

    /// Everything below `persistedEnd` is durable: releases all but the last `cacheBytes` of it.
    void follow(long persistedEnd) throws IOException {
        while (next + stepBytes <= persistedEnd - cacheBytes) {
            var segment = segments.at(next);
            if (segment.isEmpty()) {
                // The log has restarted at another position.
                next = stepOf(persistedEnd);
                return;
            }
            long end = Math.min(next + stepBytes, segment.get().end());
            segment.get().releaseCache(next, end - next);
            next = end;
        }
    }

    /// The log was cut: later bytes there are new.
    void cutTo(long end) {
        next = Math.min(next, stepOf(end));
    }

    /// Steps are counted from the start of the file.
    private long stepOf(long position) {
        return position - (position - segments.startOf(position)) % stepBytes;
    }
}
