// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;

/// Invariants of a shard of model members: one leader for each term (C1), logs that agree (C3),
/// leaders that have all that was committed (C4), commits by counting the own term only (C6),
/// durable before told (C7), one vote for each term (C8). Checked with every effect before it is performed.
final class Invariants {
    private final List<ModelMember> shard;
    final TreeMap<Long, Integer> leaders = new TreeMap<>();
    /// All that was ever committed, by anybody, and the term of the leader that committed it first.
    final List<Long> committed = new ArrayList<>();
    final List<Long> committedIn = new ArrayList<>();

    Invariants(List<ModelMember> shard) {
        this.shard = shard;
    }

    void before(ModelMember member, Effect effect) {
        switch (effect) {
            case Effect.SaveHardState(var newer) -> checkHardState(member, newer);
            case Effect.Send(int to, var message) -> checkReported(member, to, message);
            case Effect.ChangeRole change -> {
                if (change.role() instanceof RaftRole.Leader) checkLeader(member, change.term());
            }
            case Effect.Commit(long position) -> checkCommit(member, (int) position);
            case Effect.Fail(var why) -> fail("n" + member.number + " failed: " + why);
            case Effect.ReadConfirmed _, Effect.ReadRejected _, Effect.Fence _, Effect.Unfence _ -> {}
        }
    }

    private static void checkHardState(ModelMember member, HardState newer) {
        var older = member.hardState;
        boolean isFirstVote = newer.term() == older.term() && older.votedFor().isEmpty();
        if (newer.term() <= older.term() && !isFirstVote)
            fail("C8: n" + member.number + " replaced " + older + " by " + newer);
    }

    private static void checkReported(ModelMember member, int to, RaftMessage message) {
        var hardState = member.hardState;
        boolean isSaved = switch (message) {
            case RaftMessage.Vote(long term, boolean granted) ->
                term == hardState.term() && (!granted || hardState.votedFor().equals(OptionalInt.of(to)));
            case RaftMessage.AskVote ask ->
                ask.term() == hardState.term() && hardState.votedFor().equals(OptionalInt.of(member.number));
            case RaftMessage.PreVote(long term, boolean granted) ->
                granted ? term > hardState.term() : term == hardState.term();
            case RaftMessage.AskPreVote ask -> ask.term() == hardState.term() + 1;
            case RaftMessage.TakeOver(long term) -> term == hardState.term() && member.leads();
        };
        if (!isSaved) fail("C7: n" + member.number + " tells n" + to + " " + message + " with " + hardState);
    }

    private void checkLeader(ModelMember member, long term) {
        if (leaders.containsKey(term))
            fail("C1: n" + leaders.get(term) + " and n" + member.number + " lead term " + term);
        leaders.put(term, member.number);
        checkComplete(member, term);
    }

    private void checkComplete(ModelMember leader, long term) {
        for (int i = 0; i < committed.size(); i++) {
            boolean isHeld = i < leader.log.size() && leader.log.get(i).equals(committed.get(i));
            if (committedIn.get(i) < term && !isHeld)
                fail("C4: n" + leader.number + " leads term " + term + " without " + i + " of " + committed
                        + ", its log is " + leader.log);
        }
    }

    private void checkCommit(ModelMember member, int position) {
        long term = member.core().term();
        if (position <= member.safeMark) fail("C6: commit of n" + member.number + " went back to " + position);
        if (position > member.log.size()) fail("C6: n" + member.number + " commits past its log: " + position);
        if (ModelMember.termOf(member.log.get(position - 1)) != term)
            fail("C6: n" + member.number + " commits " + position + " of " + member.log + " in term " + term);
        var prefix = member.log.subList(0, position);
        var holders = MemberSet.of(shard.stream()
                .filter(other -> other.isStranger || holds(other, prefix))
                .mapToInt(other -> other.number));
        var configuration = member.core().configuration();
        if (!configuration.isMajority(holders))
            fail("C6: n" + member.number + " commits " + prefix + " that only the disks " + holders + " of "
                    + configuration + " hold");
        for (int i = 0; i < position; i++) {
            if (i == committed.size()) {
                committed.add(prefix.get(i));
                committedIn.add(term);
            } else if (!committed.get(i).equals(prefix.get(i))) {
                fail("C3: n" + member.number + " commits " + prefix + ", but " + committed + " is");
            }
        }
        for (var other : shard)
            if (other.leads()) checkComplete(other, other.core().term());
    }

    private static boolean holds(ModelMember member, List<Long> prefix) {
        int end = prefix.size();
        return member.persisted >= end && member.log.subList(0, end).equals(prefix);
    }

    void checkLogs() {
        for (var member : shard) {
            int safe = (int) member.safeMark;
            if (safe > member.log.size()) fail("C5: n" + member.number + " is safe to " + safe + " of " + member.log);
            if (!member.log.subList(0, safe).equals(committed.subList(0, safe)))
                fail("C5: n" + member.number + " holds " + member.log + ", committed is " + committed);
            for (var other : shard) if (other.number > member.number) checkAgree(member, other);
        }
    }

    private static void checkAgree(ModelMember left, ModelMember right) {
        int end = Math.min(left.log.size(), right.log.size());
        while (end > 0 && !left.log.get(end - 1).equals(right.log.get(end - 1))) end--;
        if (!left.log.subList(0, end).equals(right.log.subList(0, end)))
            fail("C3: n" + left.number + " has " + left.log + ", n" + right.number + " has " + right.log);
    }
}
