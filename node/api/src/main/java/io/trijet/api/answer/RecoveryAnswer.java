// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// What a forced recovery would do, or did, with each broker name, as one node sees it: the response of `/v1/recovery`.
public record RecoveryAnswer(String node, List<RecoveryRow> brokerNames) {
    /// The recovery status of one shard.
    ///
    /// `verdict` is `needless`, `refused`, `contested`, `possible` or `done`. `founder` is the node with the most
    /// complete log, and is empty unless the recovery is possible. `isRecovering` means that an earlier recovery is
    /// incomplete because voters are missing. `newestMillis` is the store time of the last message that this node
    /// knows to be acknowledged, or 0 if there is none.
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

    /// The state of one replica. If its node does not respond, `term` and `end` are the last values that the node
    /// reported as committed, or 0.
    public record SurvivorRow(String node, boolean answers, boolean votes, boolean isWhole, long term, long end) {}
}
