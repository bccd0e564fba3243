// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.evidence;

import java.util.Arrays;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/// The longest time without an event, such as an acknowledgement. Pure.
public final class Gaps {
    private Gaps() {}

    /// Returns the longest time without an acknowledgement in the given interval.
    public static long longestMillis(Collection<SentMessage> sent, long fromNanos, long toNanos) {
        var at = sent.stream()
                .filter(SentMessage::isAcknowledged)
                .mapToLong(SentMessage::endedNanos)
                .toArray();
        return longestMillis(at, fromNanos, toNanos);
    }

    /// Returns the longest gap between events in `[fromNanos, toNanos]`. Both bounds count as events, and `atNanos`
    /// need not be sorted.
    public static long longestMillis(long[] atNanos, long fromNanos, long toNanos) {
        var sorted = atNanos.clone();
        Arrays.sort(sorted);
        long longest = 0;
        long last = fromNanos;
        for (long at : sorted) {
            if (at < fromNanos || at > toNanos) continue;
            longest = Math.max(longest, at - last);
            last = at;
        }
        return TimeUnit.NANOSECONDS.toMillis(Math.max(longest, toNanos - last));
    }
}
