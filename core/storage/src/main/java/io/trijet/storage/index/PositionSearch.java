// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;

/// Finds a queue offset by log position, for callers that repeat the whole search after a cold read.
///
/// It probes offsets that are aligned to powers of two, so a repeated search reads the entries that were loaded for it.
/// Exact midpoints would move to cold pages whenever the queue grows.
public final class PositionSearch {
    private PositionSearch() {}

    /// Returns the first offset from `firstOffset` on whose record may lie at or above `position`, or the queue's
    /// end.
    public static long firstAtOrAbove(ConsumeQueues queues, QueueKey queue, long firstOffset, long position)
            throws IOException {
        long low = firstOffset;
        long high = queues.maxOffset(queue);
        while (low < high) {
            long probe = mostAligned(low, high - 1);
            var entry = queues.get(queue, probe);
            if (entry.isPresent() && entry.get().record() < position) low = probe + 1;
            else high = probe;
        }
        return low;
    }

    /// Returns the number in `(first, last]` with the most trailing zero bits, or `last` if that range is empty.
    private static long mostAligned(long first, long last) {
        return first == last ? last : last & -Long.highestOneBit(first ^ last);
    }
}
