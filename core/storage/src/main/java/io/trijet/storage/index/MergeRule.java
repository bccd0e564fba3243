// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.util.List;

/// Decides which files of an index are merged. Pure.
///
/// Eight adjacent files of about the same size are merged into one of the next size, and finally as many as fit into
/// one of the largest size. There are therefore about thirty files, plus one or two for each `MAX_BYTES` retained; each
/// entry is rewritten about three times.
final class MergeRule {
    static final Tunable FANOUT = new Tunable("MergeRule.FANOUT", 8, 2);
    /// The maximum size of a merged index file. Larger files would waste disk space, because retention deletes only
    /// whole files. They would also burden older Trijet versions, which read all of a queue's entries in a file at
    /// once.
    static final Tunable MAX_BYTES = new Tunable("MergeRule.MAX_BYTES", 1 << 30, 1024);

    /// The minimum number of files that are worth merging.
    private static final int MIN_FILES = 3;

    private static final Tunable SMALL_BYTES = new Tunable("MergeRule.SMALL_BYTES", 8 << 20, 128);

    private MergeRule() {}

    /// A possibly empty range `[from, until)` of adjacent files to merge. The oldest file has index 0.
    record Range(int from, int until) {
        static final Range NONE = new Range(0, 0);

        boolean isEmpty() {
            return from == until;
        }
    }

    static Range next(List<Long> sizes, Tuning tuning) {
        int fanout = tuning.get(FANOUT);
        int maxBytes = tuning.get(MAX_BYTES);
        for (long below = tuning.get(SMALL_BYTES); below <= maxBytes / 2 / fanout; below *= fanout) {
            int from = 0;
            for (int i = 0; i < sizes.size(); i++) {
                if (sizes.get(i) >= below) from = i + 1;
                else if (i + 1 - from == fanout) return new Range(from, i + 1);
            }
        }
        return largest(sizes, maxBytes);
    }

    /// Returns the first range of adjacent files that together fill a file of the maximum size.
    private static Range largest(List<Long> sizes, int maxBytes) {
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < sizes.size(); i++) {
            bytes += sizes.get(i);
            if (bytes > maxBytes && i - from >= MIN_FILES) return new Range(from, i);
            boolean isLargeEnough = sizes.get(i) > maxBytes / 2;
            while (bytes > maxBytes || (isLargeEnough && from <= i)) bytes -= sizes.get(from++);
        }
        return Range.NONE;
    }
}
