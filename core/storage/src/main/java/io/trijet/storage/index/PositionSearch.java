// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;

/// Finds a queue offset by log position. Owned by the shard's lane.
///
/// An instance continues where a cold read aborted it, so it needs at most two entries in the cache at once.
///
/// It probes offsets that are aligned to powers of two, so a new search reads the entries that were loaded for an
/// aborted one. Exact midpoints would move to cold pages whenever the queue grows.
public final class PositionSearch {
    private final ConsumeQueues queues;
    private final QueueKey queue;
    private final long position;

    /// The result lies in `[low, high]`, unless the queue has changed since these were found.
    private long low;

    private long high = Long.MAX_VALUE;

    public PositionSearch(ConsumeQueues queues, QueueKey queue, long position) {
        this.queues = queues;
        this.queue = queue;
        this.position = position;
    }

    /// Returns the result of a new search; see `firstFrom`.
    public static long firstAtOrAbove(ConsumeQueues queues, QueueKey queue, long firstOffset, long position)
            throws IOException {
        return new PositionSearch(queues, queue, position).firstFrom(firstOffset);
    }

    /// Returns the first offset from `firstOffset` on whose record may lie at or above the position, or the queue's
    /// end. The queue may change in any way between two calls.
    public long firstFrom(long firstOffset) throws IOException {
        long end = Math.max(firstOffset, queues.maxOffset(queue));
        high = Math.clamp(high, firstOffset, end);
        low = Math.clamp(low, firstOffset, high);
        narrow();
        // The two neighbouring entries show whether a bound from an earlier call is outdated.
        if (low > firstOffset && !isBelow(low - 1)) low = firstOffset;
        else if (high < end && isBelow(high)) high = end;
        narrow();
        return low;
    }

    private void narrow() throws IOException {
        while (low < high) {
            long probe = mostAligned(low, high - 1);
            if (isBelow(probe)) low = probe + 1;
            else high = probe;
        }
    }

    private boolean isBelow(long queueOffset) throws IOException {
        var entry = queues.get(queue, queueOffset);
        return entry.isPresent() && entry.get().record() < position;
    }

    /// Returns the number in `(first, last]` with the most trailing zero bits, or `last` if that range is empty.
    private static long mostAligned(long first, long last) {
        return first == last ? last : last & -Long.highestOneBit(first ^ last);
    }
}
