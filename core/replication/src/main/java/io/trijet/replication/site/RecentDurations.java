// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import java.util.Arrays;

/// The last few measurements of a duration. Their median ignores a single pause. Not thread-safe.
final class RecentDurations {
    /// The value of a duration that was not measured.
    static final long UNKNOWN = -1;

    private static final int KEPT = 5;
    private static final int MIN = 3;

    private final long[] nanos = new long[KEPT];
    private long count;

    void add(long sample) {
        nanos[(int) (count++ % KEPT)] = sample;
    }

    void clear() {
        count = 0;
    }

    long median() {
        if (count < MIN) return UNKNOWN;
        var sorted = Arrays.copyOf(nanos, (int) Math.min(count, KEPT));
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }
}
