// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// The verdict over all live replicas: the answer of the lab's `POST /v1/verify`.
///
/// `found`, `lost`, `duplicated` and `outOfOrder` are those of the replica `judgedBy`, which speaks for the
/// cluster: the leader's, or, while nobody leads, of the one that holds most. `notYetServed` are those that its log
/// has and that it cannot serve before somebody leads: not lost, and not there for a consumer either; `whatToDo`
/// says so. `ok` demands that *every* live replica is clean and all are identical.
public record Verification(
        long acknowledged,
        long found,
        long lost,
        long duplicated,
        long outOfOrder,
        long notYetServed,
        boolean replicasIdentical,
        boolean ok,
        String whatToDo,
        String judgedBy,
        List<ReplicaCounts> replicas) {
    /// Counts of one replica. `notYetServed`: in the replica's log, but without a leader it cannot know that it may
    /// serve it; such a message is neither found nor lost. `misplaced`: found, but not where the producer was told.
    /// `reusedOffsets`: another message stands where an acknowledged one was.
    public record ReplicaCounts(
            String node,
            long read,
            long found,
            long lost,
            long notYetServed,
            long duplicated,
            long unexplainedDuplicates,
            long outOfOrder,
            long misplaced,
            long reusedOffsets,
            long corrupt,
            List<String> firstLost) {
        /// Nothing is wrong with this replica taken alone. Also a field of the answer: `clean`.
        public boolean isClean() {
            return lost == 0
                    && notYetServed == 0
                    && unexplainedDuplicates == 0
                    && outOfOrder == 0
                    && misplaced == 0
                    && corrupt == 0;
        }
    }
}
