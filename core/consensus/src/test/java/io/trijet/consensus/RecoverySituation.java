// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One state of a shard that operators recover by force, rightly and wrongly, and what may happen next in it. Real
/// cores on model logs, in rounds as in `Situation`; every step checks what a recovery promises.
///
/// Any members of one generation may be those that an operator reaches, while the others run on.
final class RecoverySituation {
    /// Besides the founders' own there are so many `elections`. With `needsTwoZones` even and odd members are a
    /// zone each.
    record Bounds(int members, boolean needsTwoZones, int recoveries, int appends, int elections, int changes) {}

    sealed interface Action {
        /// Asks the members of the set.
        record Elect(int member, int voters) implements Action {}

        record Append(int member) implements Action {}

        /// The whole log, and the acknowledgement.
        record Ship(int from, int to) implements Action {}

        /// A step towards these voters.
        record Change(int member, int wanted) implements Action {}

        /// The members of the set answer an operator.
        record Recover(int survivors) implements Action {}

        /// An operator chooses the generation of one member over that of a rival.
        record Keep(int member, int rival) implements Action {}

        /// A member hears another's newer generation.
        record Join(int member, int reporter) implements Action {}
    }

    private final Bounds bounds;
    private final List<ModelMember> shard = new ArrayList<>();
    private final Map<Long, Integer> leaders = new TreeMap<>();

    /// By generation: the founder's log, and all that was committed after it.
    private final Map<Long, List<Long>> committed = new TreeMap<>();

    /// By member, while its log is superseded: up to where it would discard it without keeping it.
    private final Map<Integer, Long> shared = new TreeMap<>();

    private int recoveries;
    private int appends;
    private int elections;
    private int changes;

    /// What has happened on the way here, to show that an exploration reaches it.
    final Set<String> met = new TreeSet<>();

    /// Member 0 leads, and all have its first record.
    RecoverySituation(Bounds bounds) {
        this.bounds = bounds;
        var all = VotingConfiguration.ofFirst(bounds.members());
        for (int i = 0; i < bounds.members(); i++) {
            shard.add(new ModelMember(i, bounds.members(), all, false, () -> 0, this::check));
            shard.get(i).start();
            if (bounds.needsTwoZones())
                shard.get(i)
                        .step(new Event.Zones(List.of(
                                all.voters().filter(n -> n % 2 == 0),
                                all.voters().filter(n -> n % 2 == 1))));
        }
        elect(shard.getFirst(), (1 << bounds.members()) - 2);
        for (int to = 1; to < bounds.members(); to++) ship(shard.getFirst(), shard.get(to));
    }

    List<Action> actions() {
        var actions = new ArrayList<Action>();
        for (var member : shard) {
            if (member.leads()) addAsLeader(actions, member);
            else if (elections < bounds.elections() && member.core().deadlineNanos() < Long.MAX_VALUE)
                for (int voters : setsBeside(member))
                    if (member.core()
                            .configuration()
                            .isMajority(MemberSet.ofBits(voters).with(member.number)))
                        actions.add(new Action.Elect(member.number, voters));
            for (var other : shard) {
                var kin = member.generation.relationOf(
                        other.generation, member.core().term());
                if (kin == Generation.Relation.DESCENDANT && isFirstOfItsGeneration(other))
                    actions.add(new Action.Join(member.number, other.number));
                if (kin == Generation.Relation.RIVAL
                        && recoveries <= bounds.recoveries()
                        && isFirstOfItsGeneration(other)) actions.add(new Action.Keep(member.number, other.number));
            }
        }
        if (recoveries < bounds.recoveries())
            for (int survivors = 1; survivors < 1 << bounds.members(); survivors++)
                if (isOneGeneration(survivors) && judge(survivors) instanceof RecoveryRule.Verdict.Possible)
                    actions.add(new Action.Recover(survivors));
        return actions;
    }

    private boolean isFirstOfItsGeneration(ModelMember member) {
        return shard.subList(0, member.number).stream().noneMatch(other -> other.generation.equals(member.generation));
    }

    private List<Integer> setsBeside(ModelMember member) {
        int own = 1 << member.number;
        return IntStream.range(1, 1 << bounds.members())
                .filter(set -> (set & own) == 0 && isOneGeneration(set | own))
                .boxed()
                .toList();
    }

    private boolean isOneGeneration(int set) {
        return members(set).map(member -> member.generation).distinct().count() == 1;
    }

    private Stream<ModelMember> members(int set) {
        return shard.stream().filter(member -> (set >> member.number & 1) == 1);
    }

    private void addAsLeader(List<Action> actions, ModelMember leader) {
        if (appends < bounds.appends()) actions.add(new Action.Append(leader.number));
        var now = leader.core().configuration();
        int wanted = now.next().bits().intValueExact();
        for (var other : shard) {
            if (other.number == leader.number || !other.generation.equals(leader.generation)) continue;
            actions.add(new Action.Ship(leader.number, other.number));
            if (!now.isJoint() && !other.isStranger && other.log.equals(leader.log)) wanted |= 1 << other.number;
        }
        if ((now.isJoint() || changes < bounds.changes())
                && leader.core().nextConfiguration(MemberSet.ofBits(wanted)).isPresent())
            actions.add(new Action.Change(leader.number, wanted));
    }

    void perform(Action action) {
        switch (action) {
            case Action.Elect(int member, int voters) -> {
                elections++;
                elect(shard.get(member), voters);
            }
            case Action.Append(int member) -> {
                appends++;
                shard.get(member).append();
            }
            case Action.Ship(int from, int to) -> ship(shard.get(from), shard.get(to));
            case Action.Change(int member, int wanted) -> {
                if (!shard.get(member).core().configuration().isJoint()) changes++;
                shard.get(member).change(wanted);
                met.add("voters grow");
            }
            case Action.Recover(int survivors) -> recover((RecoveryRule.Verdict.Possible) judge(survivors));
            case Action.Keep(int member, int rival) -> {
                met.add("rivals");
                found(shard.get(member), List.of(shard.get(rival).generation));
            }
            case Action.Join(int member, int reporter) -> join(shard.get(member), shard.get(reporter).generation);
        }
    }

    /// Leaders that have lost their majority have noticed that.
    private RecoveryRule.Verdict judge(int survivors) {
        var answers = members(survivors)
                .map(member -> new RecoveryRule.Survivor(
                        member.number,
                        member.last(),
                        member.safeMark,
                        member.core().configuration(),
                        true,
                        !member.isStranger,
                        OptionalInt.empty(),
                        needsTwoZones(member)))
                .toList();
        return RecoveryRule.decide(answers, number -> "zone " + number % 2);
    }

    private boolean needsTwoZones(ModelMember member) {
        return bounds.needsTwoZones() && member.generation.isFirst();
    }

    private void recover(RecoveryRule.Verdict.Possible verdict) {
        var founder = shard.get(verdict.founder());
        boolean hasAll = startsWith(founder.log, committed(founder.generation));
        if (!hasAll && !verdict.mayLose())
            fail("n" + founder.number + " is said to lose nothing with " + founder.log + " of " + committed);
        met.add(!verdict.mayLose() ? "known to lose nothing" : hasAll ? "loses nothing" : "loses");
        found(founder, List.of());
    }

    private void found(ModelMember founder, List<Generation> rivals) {
        recoveries++;
        long id = Objects.hash(founder.generation, founder.number, rivals);
        var newer = founder.generation.next(founder.core().term(), id, founder.number, founder.last(), rivals);
        committed.put(id, new ArrayList<>(founder.log));
        shared.remove(founder.number);
        founder.enter(newer, true);
        founder.step(new Event.Zones(List.of()));
        elect(founder, 0);
        if (!founder.leads() || founder.safeMark != founder.log.size()) fail("the founder commits nothing alone");
    }

    private void join(ModelMember member, Generation newer) {
        shared.put(
                member.number,
                newer.sharedWith(ModelMember.history(member.log), member.last().term(), member.safeMark));
        member.enter(newer, false);
        member.step(new Event.Zones(List.of()));
        if (member.leads()) fail("n" + member.number + " leads on in a generation that it has joined");
    }

    private void elect(ModelMember candidate, int voters) {
        candidate.nowNanos = Math.max(candidate.nowNanos, candidate.core().deadlineNanos());
        candidate.step(new Event.DeadlinePassed());
        long term = candidate.core().term() + 1;
        members(voters)
                .forEach(voter -> candidate.step(
                        new Event.Received(voter.number, !voter.isStranger, new RaftMessage.PreVote(term, true))));
        for (var letter : take(candidate)) {
            boolean isAsk = letter instanceof SentMessage.Election reported
                    && reported.message() instanceof RaftMessage.AskVote;
            if (!isAsk || (voters >> letter.to() & 1) == 0) continue;
            var voter = shard.get(letter.to());
            // It has stopped believing in any leader.
            voter.nowNanos += TimeoutScale.MAX_NANOS;
            if (voter.leads()) voter.step(new Event.TermSeen(candidate.number, term));
            exchange(candidate, voter, letter);
        }
    }

    private void ship(ModelMember leader, ModelMember follower) {
        var before = List.copyOf(follower.log);
        leader.ship(follower.number, leader.log.size(), 0);
        exchange(leader, follower, take(leader).getLast());
        if (!follower.log.equals(leader.log)) return;
        Long discarded = shared.remove(follower.number);
        if (discarded != null && !startsWith(leader.log, before.subList(0, discarded.intValue())))
            fail("n" + follower.number + " would not keep " + before + " below " + discarded + " beside " + leader.log);
        if (discarded != null && !startsWith(leader.log, before)) met.add("a tail is cut");
        follower.isStranger = false;
        follower.step(new Event.Eligible(true));
    }

    private static void exchange(ModelMember from, ModelMember to, SentMessage letter) {
        to.outbox.clear();
        to.receive(letter, !from.isStranger);
        for (var answer : take(to)) from.receive(answer, !to.isStranger);
    }

    private static List<SentMessage> take(ModelMember member) {
        var letters = List.copyOf(member.outbox);
        member.outbox.clear();
        return letters;
    }

    private void check(ModelMember member, Effect effect) {
        if (effect instanceof Effect.Fail(var why)) fail("n" + member.number + " failed: " + why);
        if (effect instanceof Effect.ChangeRole(RaftRole.Leader _, long term, var _)) {
            if (leaders.put(term, member.number) != null) fail("two lead term " + term);
            if (!startsWith(member.log, committed(member.generation)))
                fail("n" + member.number + " leads with " + member.log + " of " + committed);
        }
        if (effect instanceof Effect.Commit(long position)) {
            var now = member.log.subList(0, (int) position);
            var before = committed(member.generation);
            if (startsWith(now, before)) committed.put(member.generation.id(), List.copyOf(now));
            else if (!startsWith(before, now)) fail("n" + member.number + " commits " + now + " after " + before);
        }
    }

    private List<Long> committed(Generation generation) {
        return committed.getOrDefault(generation.id(), List.of());
    }

    private static boolean startsWith(List<Long> log, List<Long> prefix) {
        return log.size() >= prefix.size() && log.subList(0, prefix.size()).equals(prefix);
    }

    long fingerprint() {
        long hash = Objects.hash(recoveries, appends, elections, changes, leaders, committed.toString(), shared);
        for (var member : shard) {
            hash = Fingerprint.mix(hash, Fingerprint.of(member.core()));
            hash = Fingerprint.mix(
                    hash, (member.log + " " + member.safeMark + " " + member.generation.id()).hashCode());
        }
        return hash;
    }
}
