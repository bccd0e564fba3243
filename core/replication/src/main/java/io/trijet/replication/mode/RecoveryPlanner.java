// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.mode;

import io.trijet.consensus.RecoveryRule;
import io.trijet.environment.NodeId;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.RecoveryOutcome;
import io.trijet.replication.wire.DirectoryState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/// Explains a forced recovery verdict to an operator. On the shard's lane; stateless.
record RecoveryPlanner(
        RaftReplication member,
        SortedMap<NodeId, RecoveryRule.Survivor> responses,
        Set<NodeId> rivals,
        long generation) {
    RecoveryOutcome plan(RecoveryRule.Verdict verdict) {
        var silent = member.membership.others().stream()
                .filter(other -> !responses.containsKey(other) && !rivals.contains(other))
                .filter(other -> member.detector.health(other).state() == MemberHealth.State.ALIVE)
                .toList();
        return switch (verdict) {
            case RecoveryRule.Verdict.Needless() ->
                without(RecoveryOutcome.Verdict.NEEDLESS, "it has a leader, or a majority is responding");
            case RecoveryRule.Verdict _
            when !silent.isEmpty() ->
                without(
                        RecoveryOutcome.Verdict.REFUSED,
                        silent.getFirst() + " is running but did not report its state: try again, or stop it");
            case RecoveryRule.Verdict.NoLog() ->
                without(
                        RecoveryOutcome.Verdict.REFUSED,
                        "no responding node has an undamaged replica: start a node that has one,"
                                + " or restore a backup, which loses all newer messages");
            case RecoveryRule.Verdict.Possible(int number, boolean mayLose) -> {
                var founder = member.membership.member(number).orElseThrow();
                var loss = loss(founder, mayLose);
                yield new RecoveryOutcome(
                        RecoveryOutcome.Verdict.POSSIBLE,
                        explanation(loss, founder),
                        Optional.of(founder),
                        loss,
                        generation,
                        replicas());
            }
        };
    }

    private RecoveryOutcome.Loss loss(NodeId founder, boolean mayLose) {
        if (mayLose) return RecoveryOutcome.Loss.POSSIBLE;
        return RecoveryRule.reliesOnZones(Objects.requireNonNull(responses.get(founder)))
                ? RecoveryOutcome.Loss.IF_ZONES_RELAXED
                : RecoveryOutcome.Loss.NONE;
    }

    private static String explanation(RecoveryOutcome.Loss loss, NodeId founder) {
        return switch (loss) {
            case NONE -> "nothing is lost, because every acknowledgement needed " + founder;
            case IF_ZONES_RELAXED ->
                founder + " has every message that was acknowledged in two zones. It cannot know whether"
                        + " 'trijet zone relax' was run without it; if so, messages acknowledged since then may be lost";
            case POSSIBLE -> "the other replicas can acknowledge messages without " + founder + ", so it may lack some";
        };
    }

    RecoveryOutcome without(RecoveryOutcome.Verdict verdict, String why) {
        return new RecoveryOutcome(verdict, why, Optional.empty(), RecoveryOutcome.Loss.NONE, generation, replicas());
    }

    private List<RecoveryOutcome.Replica> replicas() {
        return member.membership.members().stream()
                .filter(member::replicatesTo)
                .map(this::replica)
                .toList();
    }

    private RecoveryOutcome.Replica replica(NodeId node) {
        var answer = responses.get(node);
        if (answer != null) {
            boolean votes = answer.counts() && answer.voters().contains(answer.member());
            return new RecoveryOutcome.Replica(
                    node,
                    true,
                    votes,
                    answer.isWhole(),
                    answer.last().term(),
                    answer.last().position());
        }
        var known = member.rollback.lastKnown(node);
        return new RecoveryOutcome.Replica(
                node,
                false,
                member.votingMembers().now().contains(node),
                false,
                known.map(DirectoryState::term).orElse(0L),
                known.map(DirectoryState::position).orElse(0L));
    }
}
