// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Optional;

/// What a forced recovery of a shard would do, or did. `why` is a human-readable explanation.
///
/// `founder` has the most complete log among the `replicas` that respond; only it can perform the recovery.
/// `generation` is the current generation of the queried member.
public record RecoveryOutcome(
        Verdict verdict, String why, Optional<NodeId> founder, Loss loss, long generation, List<Replica> replicas) {
    public RecoveryOutcome {
        replicas = List.copyOf(replicas);
    }

    public static RecoveryOutcome rejected(String why, long generation) {
        return new RecoveryOutcome(Verdict.REFUSED, why, Optional.empty(), Loss.NONE, generation, List.of());
    }

    /// Returns true if the operator must accept data loss for this recovery.
    public boolean mayLose() {
        return loss == Loss.POSSIBLE;
    }

    /// Whether a recovery can lose acknowledged messages.
    public enum Loss {
        NONE,
        /// Only if an operator has relaxed `ack-zones = 2` while the founder was unreachable, which the founder
        /// cannot know.
        IF_ZONES_RELAXED,
        POSSIBLE
    }

    public enum Verdict {
        /// No recovery is needed, because the shard still has a leader or a majority.
        NEEDLESS,
        REFUSED,
        /// Two recoveries conflict, and the operator has not chosen which side to keep.
        CONTESTED,
        /// A recovery is possible, but was not performed.
        POSSIBLE,
        DONE
    }

    /// The state of one replica. If it does not respond, `term` and `end` are the term and safe end (high
    /// watermark) that it last reported, or 0.
    public record Replica(NodeId node, boolean answers, boolean votes, boolean isWhole, long term, long end) {}
}
