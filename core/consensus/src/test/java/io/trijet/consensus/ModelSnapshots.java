// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.fail;

import io.trijet.consensus.Situation.Action;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/// Retention and snapshots in an explored shard. The decisions are those of production: `SnapshotRule` and
/// `KnownConfigurations`.
///
/// A snapshot can arrive at any time while its sender leads, any number of times, and on whichever disk the receiver
/// has by then. A real member also ignores the messages of a superseded session, but safety does not depend on that.
///
/// Invariants: a snapshot discards nothing that retention has kept (S1), never stops its receiver (S2), and is accepted
/// by the log for which it was chosen (S3). The point that two logs share is the true one (S4). A member reports only
/// committed voters (S5), and misses no change that is part of its log (S6).
final class ModelSnapshots {
    private final Situation.DiskBounds bounds;
    private final List<ModelMember> shard;
    private final Invariants invariants;
    private final Set<Situation.Milestone> reached;
    private int deletionCount;
    private int snapshotCount;
    /// The position below which retention allows every member to delete.
    private int expiredEnd;

    ModelSnapshots(
            Situation.DiskBounds bounds,
            List<ModelMember> shard,
            Invariants invariants,
            Set<Situation.Milestone> reached) {
        this.bounds = bounds;
        this.shard = shard;
        this.invariants = invariants;
        this.reached = reached;
    }

    /// Adds the member's deletions. The record that orders a deletion lies above it, and must be committed.
    void addDeletions(List<Action> actions, ModelMember member) {
        if (deletionCount == bounds.deletions() || member.awaitedState != 0) return;
        for (int position = member.start + 1; position < Math.min(member.safeMark, member.persisted); position++)
            if (member.leads() || position <= expiredEnd) actions.add(new Action.Delete(member.number, position));
    }

    void delete(ModelMember member, int position) {
        deletionCount++;
        expiredEnd = Math.max(expiredEnd, position);
        member.deleteBelow(position);
    }

    boolean needsSnapshot(ModelMember leader, ModelMember member) {
        return expiredEnd > 0
                && (member.awaitedState == ModelMember.STATE_LOST
                        || continuation(leader, member).isEmpty());
    }

    private static OptionalLong continuation(ModelMember leader, ModelMember member) {
        var own = leader.outline();
        var common = SnapshotRule.continuation(own.history(), own.startTerm(), member.outline());
        if (common.isPresent()
                && !common.equals(ModelMember.history(leader.log).commonWith(ModelMember.history(member.log))))
            fail("S4: " + leader.log + " is said to share " + common + " with " + member.log);
        return common;
    }

    /// Adds a snapshot for each position that the leader's latest checkpoint may have.
    void addSnapshots(List<Action> actions, ModelMember leader, ModelMember member) {
        if (snapshotCount == bounds.snapshots()
                || member.core().term() > leader.core().term()) return;
        int keptStart = continuation(leader, member).isPresent() ? member.start : 0;
        for (int stateAt = 0; stateAt <= leader.safeMark; stateAt++)
            if (SnapshotRule.suppliesState(stateAt, leader.start, keptStart))
                actions.add(new Action.SendSnapshot(leader.number, member.number, stateAt));
    }

    /// Performs a handshake, and sends the snapshot that it calls for. A member that lacks only its state first cuts
    /// its divergent tail.
    void send(ModelMember leader, ModelMember member, int stateAt) {
        snapshotCount++;
        greet(leader, member);
        var common = continuation(leader, member);
        if (common.isPresent()) member.cutTo((int) common.getAsLong());
        boolean beginsAtStart = SnapshotRule.mayBeginAt(leader.start, member.outline(), false, 0);
        var below = List.copyOf(leader.log.subList(0, (int) common.orElse(beginsAtStart ? leader.start : stateAt)));
        var snapshot = new SentMessage.Snapshot(
                leader.number, member.number, leader.core().term(), below, stateAt);
        if (!accepts(member, snapshot)) fail("S3: " + member.outline() + " would reject " + snapshot + " for ever");
        leader.outbox.add(snapshot);
    }

    private static void greet(ModelMember leader, ModelMember member) {
        member.step(new Event.LeaderSeen(leader.number, leader.core().term()));
        member.learnFrom(leader);
        leader.learnFrom(member);
    }

    boolean canArrive(SentMessage.Snapshot snapshot) {
        var sender = shard.get(snapshot.from());
        return sender.leads()
                && sender.core().term() == snapshot.term()
                && shard.get(snapshot.to()).core().term() <= snapshot.term();
    }

    void deliver(SentMessage.Snapshot snapshot) {
        var member = shard.get(snapshot.to());
        greet(shard.get(snapshot.from()), member);
        if (!accepts(member, snapshot)) {
            reached.add(Situation.Milestone.SNAPSHOT_REJECTED);
            return;
        }
        if (snapshot.at() < member.safeMark)
            fail("S2: n" + member.number + " is safe to " + member.safeMark + ", and is stopped by " + snapshot);
        if (member.log.equals(snapshot.below()) && snapshot.stateAt() < member.start)
            fail("S2: n" + member.number + " begins at " + member.start + ", above the state of " + snapshot);
        reached.add(
                member.log.equals(snapshot.below())
                        ? Situation.Milestone.STATE_REPLACED
                        : Situation.Milestone.LOG_REPLACED);
        var before = member.configurations.current();
        member.install(snapshot);
        if (before.isNewerThan(member.configurations.current())) reached.add(Situation.Milestone.CHANGE_REVERTED);
    }

    private boolean accepts(ModelMember member, SentMessage.Snapshot snapshot) {
        var offer = new SnapshotRule.Offer(
                snapshot.at(),
                snapshot.stateAt(),
                shard.get(snapshot.from()).outline().history());
        boolean isObsolete = SnapshotRule.hasCommittedPast(snapshot.at(), member.start, member.safeMark)
                && member.log.subList(0, snapshot.at()).equals(snapshot.below());
        return SnapshotRule.fits(
                        offer, member.outline().history(), member.log.equals(snapshot.below()), member.safeMark)
                && !isObsolete;
    }

    void check(ModelMember member) {
        if (member.start > expiredEnd)
            fail("S1: the log of n" + member.number + " begins at " + member.start + ", but retention keeps all from "
                    + expiredEnd);
        var reported = member.configurations.committed(member.safeMark);
        int end = (int) reported.voting().end();
        var committed = invariants.committed;
        if (end > 0 && (end > committed.size() || committed.get(end - 1) != reported.encoded()))
            fail("S5: n" + member.number + " reports " + reported + " as committed, but " + committed + " is");
        var current = member.configurations.current();
        for (int i = 0; i < member.log.size(); i++)
            if (ModelConfiguration.of(member.log.get(i), i + 1)
                    .filter(logged -> logged.isNewerThan(current))
                    .isPresent()) fail("S6: n" + member.number + " applies " + current + " with the log " + member.log);
    }

    long fingerprint() {
        return Fingerprint.mix(Fingerprint.mix(deletionCount, snapshotCount), expiredEnd);
    }
}
