// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// What a forced recovery would do with each broker name, or did, as one node sees it: the answer of `/v1/recovery`.
public record RecoveryAnswer(String node, List<RecoveryRow> brokerNames) {
    /// `verdict` is `needless`, `refused`, `contested`, `possible` or `done`. `founder` has the most complete log, and
    /// is empty unless the recovery is possible. `isRecovering`: an earlier one is not over, as voters are missing.
    /// `newestMillis`: when the last message was stored that this node knows to be acknowledged; 0 if there is
    /// none.
    public record RecoveryRow(
            String brokerName,
            String verdict,
            String why,
            String founder,
            boolean mayLose,
            long generation,
            boolean isRecovering,
            long newestMillis,
            List<SurvivorRow> replicas) {}

    /// Of one that does not answer, `term` and `end` are the last that it told to be safe, or 0.
    public record SurvivorRow(String node, boolean answers, boolean votes, boolean isWhole, long term, long end) {}
}
