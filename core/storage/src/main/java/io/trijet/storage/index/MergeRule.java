// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.List;

/// Decides which files of an index are merged. Pure.
///
/// Eight adjacent files of about the same size are merged into one of the next size, and finally as many as fit into
/// one of the largest size. There are therefore about thirty files, plus one or two for each `MAX_BYTES` retained; each
/// entry is rewritten about three times.
final class MergeRule {
    static final int FANOUT = 8;
    /// Largest size of a file: retention deletes only whole ones, and older nodes read a queue's part of a
    /// file at once.
    static final long MAX_BYTES = 1L << 30;

    /// Fewer files are not worth merging.
    private static final int FEWEST = 3;

    private static final long SMALL_BYTES = 8L << 20;

    private MergeRule() {}

    /// The neighbours to merge next, by their index in `sizes`, oldest first; empty if there are none.
    record Range(int from, int until) {
        static final Range NONE = new Range(0, 0);

        boolean isEmpty() {
            return from == until;
        }
    }

    static Range next(List<Long> sizes) {
        for (long below = SMALL_BYTES; below <= MAX_BYTES / 2 / FANOUT; below *= FANOUT) {
            int from = 0;
            for (int i = 0; i < sizes.size(); i++) {
                if (sizes.get(i) >= below) from = i + 1;
                else if (i + 1 - from == FANOUT) return new Range(from, i + 1);
            }
        }
        return largest(sizes);
    }

    /// The first neighbours that fill a file of the largest size.
    private static Range largest(List<Long> sizes) {
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < sizes.size(); i++) {
            bytes += sizes.get(i);
            if (bytes > MAX_BYTES && i - from >= FEWEST) return new Range(from, i);
            boolean isLargeEnough = sizes.get(i) > MAX_BYTES / 2;
            while (bytes > MAX_BYTES || (isLargeEnough && from <= i)) bytes -= sizes.get(from++);
        }
        return Range.NONE;
    }
}
