// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// What a forced recovery would do, or did, with each broker name, as one node sees it: the response of `/v1/recovery`.
public record RecoveryAnswer(String node, List<RecoveryRow> brokerNames) {
    /// The status of one shard's forced recovery (unclean leader election).
    ///
    /// `verdict` is `needless`, `refused`, `contested`, `possible` or `done`. `founder` is the surviving node with
    /// the most complete log, which performs the recovery; it is empty if none was chosen. `isRecovering` is true
    /// if an earlier recovery still lacks some voters. `newestMillis` is the store time of the last message that
    /// this node knows to be acknowledged, or 0.
    ///
    /// With `mayLose`, the operator must accept data loss. With `mayLoseIfRelaxed`, messages are lost only if
    /// `ack-zones = 2` was relaxed while the founder was unreachable.
    public record RecoveryRow(
            String brokerName,
            String verdict,
            String why,
            String founder,
            boolean mayLose,
            boolean mayLoseIfRelaxed,
            long generation,
            boolean isRecovering,
            long newestMillis,
            List<SurvivorRow> replicas) {}

    /// The state of one replica. If its node does not respond, `term` and `end` are the last values that the node
    /// reported as committed, or 0.
    public record SurvivorRow(String node, boolean answers, boolean votes, boolean isWhole, long term, long end) {}
}
