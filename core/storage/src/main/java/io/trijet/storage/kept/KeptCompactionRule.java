// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.util.List;

/// Decides which kept files are compacted: a file whose topics have different retention periods and have mostly
/// expired, small adjacent files, which are merged, and files without a key index. Pure.
///
/// The files therefore take less than twice the size of the live data, and a message is written at most a few times.
final class KeptCompactionRule {
    /// So many small neighbours become one.
    static final Tunable NEIGHBOURS = new Tunable("KeptCompactionRule.NEIGHBOURS", 8, 2);

    /// Size of a file's records, and of the messages in it that are served. Not `isInOrder`: it has no index of keys,
    /// or parts that another file has.
    record Load(long dataBytes, long servedBytes, long entries, int keys, boolean isInOrder) {
        /// Of a file that is damaged, or whose records are in the archive: it stays as it is.
        static final Load UNTOUCHED = new Load(Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, true);

        /// Whether `count` such files fit into one. Otherwise a merge would split them again, and never end.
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

    /// Files from the number `first` on, up to before `end`.
    record Range(int first, int end) {
        static final Range NOTHING = new Range(0, 0);

        boolean isEmpty() {
            return first == end;
        }
    }

    private KeptCompactionRule() {}

    /// The last file is being continued, so it is left alone if it has keys and any of its messages is served.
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
