// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.util.List;

/// Decides which kept files are compacted. Pure.
///
/// A file is rewritten if most of its messages have expired, if it has no key index, or if it must be trimmed for
/// archiving or sending. Small adjacent files are merged. The files therefore take less than twice the size of the live
/// data, and a message is written at most a few times.
final class KeptCompactionRule {
    /// The number of small adjacent files that are merged into one.
    static final Tunable NEIGHBOURS = new Tunable("KeptCompactionRule.NEIGHBOURS", 8, 2);

    /// The statistics of one file. `dataBytes` is the size of all its records, and `servedBytes` that of its
    /// unexpired messages. `isInOrder` is false if the file must be rewritten in any case, because it lacks a key
    /// index or a newer file has replaced part of it.
    record Load(long dataBytes, long servedBytes, long entries, int keys, boolean isInOrder) {
        /// The placeholder usage for a file that must not be compacted, such as a damaged or archived one.
        static final Load UNTOUCHED = new Load(Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, true);

        /// Returns true if `count` files of this size fit into one file. Merging larger files would produce
        /// several files again, so compaction would never end.
        private boolean fits(int count, KeptCopy.Sizes full) {
            return dataBytes < full.maxBytes() / count
                    && entries <= full.maxEntries() / count
                    && keys < full.maxKeys() / count;
        }

        private boolean isWasteful() {
            return servedBytes < dataBytes / 2;
        }

        private boolean isExpired() {
            return servedBytes == 0 && dataBytes > 0;
        }
    }

    /// The files with the indexes `[first, end)`.
    record Range(int first, int end) {
        static final Range NOTHING = new Range(0, 0);

        boolean isEmpty() {
            return first == end;
        }
    }

    private KeptCompactionRule() {}

    /// Returns the files to compact next. The last file may still be extended, so it is chosen only if it must be
    /// rewritten or has fully expired.
    static Range find(List<Load> files, KeptCopy.Sizes full, Tuning tuning) {
        int neighbours = tuning.get(NEIGHBOURS);
        for (int i = 0; i < files.size(); i++) if (!files.get(i).isInOrder) return new Range(i, i + 1);
        int small = 0;
        for (int i = 0; i < files.size() - 1; i++) {
            if (files.get(i).isWasteful()) return new Range(i, i + 1);
            small = files.get(i).fits(neighbours, full) ? small + 1 : 0;
            if (small == neighbours) return new Range(i + 1 - neighbours, i + 1);
        }
        return !files.isEmpty() && files.getLast().isExpired()
                ? new Range(files.size() - 1, files.size())
                : Range.NOTHING;
    }
}
