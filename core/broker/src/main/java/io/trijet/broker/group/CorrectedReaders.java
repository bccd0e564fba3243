// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;

/// The readers that have recently presented an untrusted offset. Owned by the shard's lane.
///
/// A lite pull consumer that is rewound keeps committing its old offset until its application polls again. Because it
/// prefetches, the old offset soon lies within the range that it has pulled, although it has consumed none of it.
final class CorrectedReaders {
    /// The time allowed for a consumer that the broker has rewound to stop committing its old offset. A polling
    /// consumer needs two commit intervals of 5 s.
    private static final long SETTLE_NANOS = Duration.ofSeconds(30).toNanos();

    private record Correction(long movedTo, long nanos, long oldOffset, boolean hasCommitted) {}

    private static final long REPLACED = -1;

    private final Clock clock;
    /// The latest offset correction (a rewind by the broker) of each consumer, oldest first.
    private final LinkedHashMap<StaleOffsets.Reader, Correction> corrections = new LinkedHashMap<>();

    CorrectedReaders(Clock clock) {
        this.clock = clock;
    }

    /// Records that the broker rewound a consumer. `untrusted` is its old offset, and `movedTo` the new one. Evicts
    /// the oldest entry if there are more than `maxCount`.
    void add(StaleOffsets.Reader reader, long untrusted, long movedTo, int maxCount) {
        corrections.putLast(reader, new Correction(movedTo, clock.nanos(), untrusted, false));
        if (count() > maxCount) corrections.pollFirstEntry();
    }

    void remove(StaleOffsets.Reader reader) {
        corrections.remove(reader);
    }

    /// Records an offset commit, and returns true if it may be stale. After the broker rewinds a consumer, the
    /// client can keep committing its old offset until the application polls again.
    ///
    /// So for `SETTLE_NANOS`, any offset above the rewind target counts as stale. After that only the unchanged old
    /// offset does, and only if the client has fetched beyond it (`fetchedTo`). The target itself is accepted,
    /// because a push consumer commits it and then reads it back.
    boolean isSettling(StaleOffsets.Reader reader, long committed, long fetchedTo) {
        var last = corrections.get(reader);
        if (last == null) return false;
        boolean isEarly = clock.nanos() - last.nanos < SETTLE_NANOS;
        boolean isOld = committed == last.oldOffset || (isEarly && !last.hasCommitted);
        corrections.put(reader, new Correction(last.movedTo, last.nanos, isOld ? committed : REPLACED, true));
        return committed > last.movedTo && (isEarly || (isOld && committed < fetchedTo));
    }

    int count() {
        return corrections.size();
    }

    void clear() {
        corrections.clear();
    }
}
