// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// The verdict on all live replicas: the response of the lab's `POST /v1/verify`.
///
/// `found`, `lost`, `duplicated` and `outOfOrder` are those of the replica `judgedBy`, which represents the cluster:
/// the leader's or, without a leader, the one that holds the most. `notYetServed` are messages in its log that it
/// cannot serve until there is a leader: they are not lost, but not available to consumers either, which `whatToDo`
/// explains. `ok` requires that *every* live replica is clean and all are identical.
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
    /// The result of checking one replica against the acknowledged messages. `notYetServed` counts messages that
    /// are in the log but cannot be served without a leader; they are neither found nor lost. `misplaced` counts
    /// messages found at a location other than the acknowledged one. `reusedOffsets` counts acknowledged offsets
    /// that hold a different message.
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
        /// Returns whether this replica passed all checks that involve no other replica. Appears in JSON as
        /// `clean`.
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
