// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.promotion;

import io.trijet.environment.NodeId;
import io.trijet.replication.ReplicationMode;
import java.util.List;

/// Decides whether a member may open a term now. Pure.
///
/// In `sync` an acknowledged message is on its leader and on at least one replica. If at most one member is missing,
/// and every other has promised to acknowledge nothing older, one of those copies is reachable. If the leader of the
/// highest known term is present, plus one more member, everything that it acknowledged is reachable, and no member can
/// have opened a higher term without them, because two members would have been missing. The leader alone cannot know
/// that: the others may have continued without it.
public final class PromotionRule {
    private PromotionRule() {}

    /// Reason for a promotion.
    public enum Cause {
        /// The leader has restarted. No operator requested the promotion, so all members must agree.
        RESTART,
        OPERATOR,
        OPERATOR_ACCEPTING_LOSS
    }

    /// The inputs of a promotion decision.
    ///
    /// - `others`: the number of other members.
    /// - `missing`: the members that did not respond or may have lost data, which can include this member.
    /// - `silent`: those of `missing` that did not respond.
    /// - `isLeaderHere`: true if the leader of the highest known term is this member or has responded.
    /// - `isOver`: true once every member has responded or is DOWN, or the timeout has expired.
    public record Facts(
            ReplicationMode mode,
            Cause cause,
            int others,
            List<NodeId> missing,
            List<NodeId> silent,
            boolean isLeaderHere,
            boolean isOver) {
        public Facts {
            missing = List.copyOf(missing);
            silent = List.copyOf(silent);
        }

        private boolean isAlone() {
            return missing.size() >= others;
        }
    }

    public sealed interface Decision {
        record Wait() implements Decision {}

        /// The promotion may proceed. `mayLose` is true if acknowledged messages may be lost, and
        /// `isLossAccepted` if an operator has accepted that.
        record Go(boolean mayLose, boolean isLossAccepted) implements Decision {}

        record Reject(String why) implements Decision {}
    }

    public static Decision decide(Facts facts) {
        boolean everybody = facts.missing().isEmpty();
        if (everybody) return new Decision.Go(false, false);
        if (facts.cause() == Cause.RESTART || !facts.isOver()) return new Decision.Wait();
        boolean isCopyHere =
                facts.mode() == ReplicationMode.SYNC && facts.missing().size() <= 1;
        boolean isComplete = isCopyHere || (facts.isLeaderHere() && !facts.isAlone());
        if (isComplete) return new Decision.Go(false, false);
        if (facts.mode() != ReplicationMode.SYNC) return new Decision.Go(true, false);
        if (facts.cause() == Cause.OPERATOR_ACCEPTING_LOSS) return new Decision.Go(true, true);
        return new Decision.Reject(rejection(facts));
    }

    private static String rejection(Facts facts) {
        var silent = facts.silent();
        var incomplete =
                facts.missing().stream().filter(node -> !silent.contains(node)).toList();
        String noResponse = "no response from " + names(silent);
        if (incomplete.isEmpty())
            return noResponse
                    + ": acknowledged messages that only they have would be lost. Start one of them and promote"
                    + " again. Only if they are permanently lost: --accept-data-loss discards what only they have";
        String risk = names(incomplete) + " may have incomplete data, so acknowledged messages could be lost. ";
        String lastResort = ": --accept-data-loss discards what only these nodes have";
        if (silent.isEmpty()) return risk + "Promote again once they have recovered. Only if they cannot" + lastResort;
        return noResponse + ", and " + risk + "Start " + names(silent)
                + " and promote again. Only if that is impossible" + lastResort;
    }

    private static String names(List<NodeId> nodes) {
        var names = new StringBuilder();
        for (var node : nodes) names.append(names.isEmpty() ? "" : " and ").append(node);
        return names.toString();
    }
}
