// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/// One state of the explored group, and what may happen next in it. Three real cores on model logs.
///
/// Letters once sent stay deliverable for ever: any of them may come late, in any order, twice, or never. Who
/// may campaign is up to a demon that grants every pre-vote, and time passes as it pleases: a leader may step
/// down at any moment, a follower may stop believing in its leader when it is asked for a vote. The core may
/// rely on neither for safety.
///
/// In rounds, `ModelSnapshots` adds retention and snapshots, and `ModelDiskFaults` wiped disks and restored copies.
final class Situation {
    /// Bounds of an exploration. In rounds, a request for votes reaches some members at once,
    /// their votes return at once, and so does an append; only acknowledgements may be late.
    /// That is less than can happen message by message, but it can be explored to its end.
    ///
    /// Members 0 to `voters` - 1 vote first; leaders may begin a change to each of `changeCount`.
    record Bounds(
            int members,
            int voters,
            List<Integer> changeCount,
            int terms,
            int records,
            int crashes,
            boolean isInRounds,
            DiskBounds disks) {
        static Bounds ofThree(int terms, int records, int crashes, boolean isInRounds) {
            return new Bounds(3, 3, List.of(), terms, records, crashes, isInRounds, DiskBounds.NONE);
        }
    }

    /// How often a log's prefix may be deleted, a snapshot be chosen, and a disk suffer a fault. With any of these,
    /// snapshots are late instead of acknowledgements.
    record DiskBounds(int deletions, int snapshots, int faults) {
        static final DiskBounds NONE = new DiskBounds(0, 0, 0);
    }

    /// What an exploration is expected to reach, so that it cannot pass by doing nothing.
    enum Milestone {
        LOG_REPLACED,
        STATE_REPLACED,
        SNAPSHOT_REJECTED,
        CHANGE_REVERTED,
        DISK_RETURNED,
        DISK_ADMITTED,
        OLDER_COPY,
        CURRENT_COPY
    }

    /// In rounds: how many acknowledgements may be late.
    private static final int LATE = 1;

    sealed interface Action {
        record Campaign(int member) implements Action {}

        /// In rounds: asks the members of the set.
        record Elect(int member, int voters) implements Action {}

        record StepDown(int member) implements Action {}

        record Append(int member) implements Action {}

        /// One step on the way to these voters.
        record Change(int member, int wanted) implements Action {}

        record Flush(int member) implements Action {}

        /// The first records, up to `end`. In rounds the acknowledgement comes at once, or it is late.
        record Ship(int from, int to, int end, boolean isLate) implements Action {}

        record Deliver(int letter) implements Action {}

        record Crash(int member) implements Action {}

        /// Retention deletes the records below `position`.
        record Delete(int member, int position) implements Action {}

        /// The snapshot becomes a letter. Its checkpoint belongs to `stateAt`.
        record SendSnapshot(int from, int to, int stateAt) implements Action {}

        /// The member restarts with its log, but without its checkpoints.
        record LoseState(int member) implements Action {}

        /// The member restarts with an empty disk. The former one may return with `Restore`.
        record Wipe(int member) implements Action {}

        record Copy(int member) implements Action {}

        record Restore(int member) implements Action {}

        /// The leader appends the record that lets a new disk count.
        record Admit(int leader) implements Action {}
    }

    private final Bounds bounds;
    private final List<ModelMember> shard = new ArrayList<>();
    private final Invariants invariants = new Invariants(shard);
    private final List<SentMessage> letters = new ArrayList<>();
    private final HashSet<SentMessage> sent = new HashSet<>();
    final Set<Milestone> reached = EnumSet.noneOf(Milestone.class);
    private final boolean hasDiskActions;
    private final ModelSnapshots snapshots;
    private final ModelDiskFaults faults;
    private int crashes;

    Situation(Bounds bounds) {
        this.bounds = bounds;
        for (int i = 0; i < bounds.members(); i++) {
            var member = new ModelMember(
                    i,
                    bounds.members(),
                    VotingConfiguration.ofFirst(bounds.voters()),
                    false,
                    () -> 0,
                    invariants::before);
            member.writesThrough = false;
            shard.add(member);
            member.start();
        }
        hasDiskActions = !bounds.disks().equals(DiskBounds.NONE);
        snapshots = new ModelSnapshots(bounds.disks(), shard, invariants, reached);
        faults = new ModelDiskFaults(bounds.disks().faults(), shard, reached);
    }

    List<Action> actions() {
        var actions = new ArrayList<Action>();
        for (var member : shard) {
            if (member.leads()) addAsLeader(actions, member);
            if (timesOut(member) && member.core().term() < bounds.terms()) addElections(actions, member);
            if (bounds.isInRounds() ? mayForget(member) : crashes < bounds.crashes())
                actions.add(new Action.Crash(member.number));
            snapshots.addDeletions(actions, member);
        }
        faults.addFaults(actions);
        for (int i = 0; i < letters.size(); i++)
            if (!(letters.get(i) instanceof SentMessage.Snapshot snapshot) || snapshots.canArrive(snapshot))
                actions.add(new Action.Deliver(i));
        return actions;
    }

    /// False for who does not vote, and for a leader that is alone.
    private static boolean timesOut(ModelMember member) {
        return member.core().deadlineNanos() < Long.MAX_VALUE;
    }

    /// In rounds, a crash is only of interest if something is forgotten by it.
    private boolean mayForget(ModelMember member) {
        return crashes < bounds.crashes() && member.persisted < member.log.size();
    }

    private void addElections(List<Action> actions, ModelMember member) {
        if (!bounds.isInRounds()) {
            if (!member.leads()) actions.add(new Action.Campaign(member.number));
            return;
        }
        // Members are alike: whoever is elected first is member 0.
        if (invariants.leaders.isEmpty() && member.number > 0) return;
        for (int voters = 1; voters < 1 << bounds.members(); voters++)
            if (!MemberSet.ofBits(voters).contains(member.number)) actions.add(new Action.Elect(member.number, voters));
    }

    private void addAsLeader(List<Action> actions, ModelMember leader) {
        if (!bounds.isInRounds() && timesOut(leader)) actions.add(new Action.StepDown(leader.number));
        if (leader.log.size() < bounds.records()) {
            actions.add(new Action.Append(leader.number));
            faults.addAdmission(actions, leader);
            for (int change : bounds.changeCount())
                if (leader.core().nextConfiguration(MemberSet.ofBits(change)).isPresent())
                    actions.add(new Action.Change(leader.number, change));
        }
        if (leader.persisted < leader.log.size()) actions.add(new Action.Flush(leader.number));
        for (var member : shard) {
            if (member.number == leader.number) continue;
            if (snapshots.needsSnapshot(leader, member)) snapshots.addSnapshots(actions, leader, member);
            else addShipments(actions, leader, member.number);
        }
    }

    private void addShipments(List<Action> actions, ModelMember leader, int to) {
        int end = leader.log.size();
        for (int part = Math.max(1, end - 1); part <= end; part++) {
            actions.add(new Action.Ship(leader.number, to, part, false));
            if (bounds.isInRounds() && !hasDiskActions && letters.size() < LATE)
                actions.add(new Action.Ship(leader.number, to, part, true));
        }
    }

    void perform(Action action) {
        switch (action) {
            case Action.Campaign(int member) -> campaign(shard.get(member));
            case Action.Elect(int member, int voters) -> elect(shard.get(member), voters);
            case Action.StepDown(int member) -> stepDown(shard.get(member));
            case Action.Append(int member) -> shard.get(member).append();
            case Action.Change(int member, int wanted) -> shard.get(member).change(wanted);
            case Action.Flush(int member) -> shard.get(member).persist();
            case Action.Ship ship -> ship(shard.get(ship.from()), ship);
            case Action.Deliver(int letter) -> deliver(letters.get(letter));
            case Action.Crash(int member) -> {
                crashes++;
                shard.get(member).start();
            }
            case Action.Delete(int member, int position) -> snapshots.delete(shard.get(member), position);
            case Action.SendSnapshot(int from, int to, int stateAt) ->
                snapshots.send(shard.get(from), shard.get(to), stateAt);
            case Action.LoseState _ -> faults.loseState();
            case Action.Wipe _ -> faults.wipe();
            case Action.Copy _ -> faults.copy();
            case Action.Restore _ -> faults.restore();
            case Action.Admit(int leader) -> faults.admit(shard.get(leader));
        }
        faults.completeAdmission();
        for (var member : shard) collect(member);
    }

    /// Checks the invariants that concern a state. Those that concern an effect are checked as it happens.
    void check() {
        invariants.checkLogs();
        shard.forEach(snapshots::check);
    }

    private static void campaign(ModelMember member) {
        member.nowNanos = Math.max(member.nowNanos, member.core().deadlineNanos());
        member.step(new Event.DeadlinePassed());
        long term = member.core().term() + 1;
        for (int from = 0; from < member.members; from++)
            if (from != member.number) member.step(new Event.Received(from, true, new RaftMessage.PreVote(term, true)));
    }

    private void elect(ModelMember candidate, int voters) {
        if (candidate.leads()) stepDown(candidate);
        campaign(candidate);
        var asked = List.copyOf(candidate.outbox);
        candidate.outbox.clear();
        for (var letter : asked) {
            if (!matters(letter) || !MemberSet.ofBits(voters).contains(letter.to())) continue;
            deliver(letter);
            var voter = shard.get(letter.to());
            var answers = List.copyOf(voter.outbox);
            voter.outbox.clear();
            answers.forEach(this::deliver);
        }
    }

    private void ship(ModelMember leader, Action.Ship ship) {
        leader.ship(ship.to(), ship.end(), 0);
        if (!bounds.isInRounds()) return;
        deliver(leader.outbox.removeLast());
        if (ship.isLate()) return;
        var answers = List.copyOf(shard.get(ship.to()).outbox);
        shard.get(ship.to()).outbox.clear();
        answers.forEach(this::deliver);
    }

    private static void stepDown(ModelMember member) {
        member.nowNanos = Math.max(member.nowNanos, member.core().deadlineNanos());
        member.step(new Event.DeadlinePassed());
    }

    private static void letTimePass(ModelMember member) {
        member.nowNanos += TimeoutScale.MAX_NANOS;
    }

    private void deliver(SentMessage letter) {
        if (letter instanceof SentMessage.Snapshot snapshot) {
            snapshots.deliver(snapshot);
            return;
        }
        var to = shard.get(letter.to());
        boolean isAsk =
                letter instanceof SentMessage.Election reported && reported.message() instanceof RaftMessage.AskVote;
        if (isAsk && to.leads() && timesOut(to) && bounds.isInRounds()) stepDown(to);
        if (isAsk && !to.leads()) letTimePass(to);
        // What a follower copies is on its disk at once: not having received it yet explores the other case.
        to.writesThrough = letter instanceof SentMessage.Append;
        to.receive(letter, shard.get(letter.from()).counts());
        to.writesThrough = false;
    }

    private void collect(ModelMember member) {
        for (var letter : member.outbox) if (matters(letter) && sent.add(letter)) letters.add(letter);
        member.outbox.clear();
    }

    /// Refusals only tell a term, which appends and questions do as well; the demon answers for pre-votes.
    private static boolean matters(SentMessage letter) {
        return switch (letter) {
            case SentMessage.Append _, SentMessage.Ack _, SentMessage.Snapshot _ -> true;
            case SentMessage.Election reported ->
                switch (reported.message()) {
                    case RaftMessage.AskVote _ -> true;
                    case RaftMessage.Vote vote -> vote.granted();
                    case RaftMessage.AskPreVote _, RaftMessage.PreVote _, RaftMessage.TakeOver _ -> false;
                };
        };
    }

    OptionalInt committed() {
        return invariants.committed.isEmpty() ? OptionalInt.empty() : OptionalInt.of(invariants.committed.size());
    }

    int committedChanges() {
        return (int) invariants.committed.stream()
                .filter(record -> record != ModelMember.termOf(record))
                .count();
    }

    long fingerprint() {
        long hash = crashes;
        for (var member : shard) {
            hash = Fingerprint.mix(hash, Fingerprint.of(member.core()));
            hash = Fingerprint.mix(hash, member.log.hashCode());
            hash = Fingerprint.mix(hash, member.persisted * 100L + member.safeMark);
            hash = ModelDisk.of(member).fingerprint(hash);
        }
        hash = Fingerprint.mix(Fingerprint.mix(hash, snapshots.fingerprint()), faults.fingerprint());
        hash = Fingerprint.mix(hash, invariants.leaders.hashCode());
        hash = Fingerprint.mix(hash, invariants.committed.hashCode());
        hash = Fingerprint.mix(hash, invariants.committedIn.hashCode());
        long pool = 0;
        for (var letter : letters) pool += Fingerprint.mix(7, letter.hashCode());
        return Fingerprint.mix(hash, pool);
    }
}
