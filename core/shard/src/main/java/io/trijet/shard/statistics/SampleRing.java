// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import java.util.Arrays;

/// The last samples of a few counts, oldest first, in as few bytes as their size allows. Immutable.
///
/// A sample is its counts in sequence, each a varint: groups of seven bits, lowest first, with the high bit set if more
/// follow. The first count is 0 only if all are, and then nothing else is written.
final class SampleRing {
    static final SampleRing NONE = new SampleRing(new byte[0], 0);

    private static final int MAX_COUNT_BYTES = 10;

    private final byte[] packed;
    private final int count;

    private SampleRing(byte[] packed, int count) {
        this.packed = packed;
        this.count = count;
    }

    int count() {
        return count;
    }

    /// Returns a ring with the sample appended, dropping the oldest if there would be more than `max`.
    SampleRing with(long[] sample, int max) {
        int from = count < max ? 0 : skip(sample.length);
        int kept = packed.length - from;
        var longer = Arrays.copyOfRange(packed, from, packed.length + sample.length * MAX_COUNT_BYTES);
        int end = write(sample, longer, kept);
        return new SampleRing(Arrays.copyOf(longer, end), Math.min(count + 1, max));
    }

    private static int write(long[] sample, byte[] target, int begin) {
        int at = begin;
        for (long number : sample) {
            assert number >= 0 : "a count of " + number;
            long left = number;
            for (; left > 0x7F; left >>>= 7) target[at++] = (byte) (left | 0x80);
            target[at++] = (byte) left;
            if (sample[0] == 0) break;
        }
        return at;
    }

    /// Returns the byte offset of the second sample.
    private int skip(int counts) {
        if (packed[0] == 0) return 1;
        int at = 0;
        for (int i = 0; i < counts; i++) while (packed[at++] < 0) {}
        return at;
    }

    /// Adds all samples to `sums`.
    void addTo(long[] sums) {
        int at = 0;
        for (int sample = 0; sample < count; sample++) {
            boolean isNothing = packed[at] == 0;
            if (isNothing) {
                at++;
                continue;
            }
            for (int i = 0; i < sums.length; i++) {
                int shift = 0;
                for (; packed[at] < 0; shift += 7) sums[i] += (packed[at++] & 0x7FL) << shift;
                sums[i] += (long) packed[at++] << shift;
            }
        }
    }
}
