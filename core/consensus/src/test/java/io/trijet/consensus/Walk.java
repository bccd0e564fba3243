// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

/// One long random history of a group: letters that are lost, late, repeated and overtake each other, links cut
/// in one direction, members that crash, pause, drain, write late, or lose their disk; and then a quiet end, in
/// which the group must find a leader and agree.
final class Walk {
    private static final long MILLIS = 1_000_000;
    private static final long HEARTBEAT_NANOS = 100 * MILLIS;

    private record Arrival(long atNanos, long order, SentMessage letter) implements Comparable<Arrival> {
        @Override
        public int compareTo(Arrival other) {
            return atNanos == other.atNanos ? Long.compare(order, other.order) : Long.compare(atNanos, other.atNanos);
        }
    }

    /// Counts of what a walk did, to see that it tried what it should.
    record Deeds(int elections, int committed, int transfers, int confirmed, int rejected, int changes) {
        Deeds plus(Deeds other) {
            return new Deeds(
                    elections + other.elections,
                    committed + other.committed,
                    transfers + other.transfers,
                    confirmed + other.confirmed,
                    rejected + other.rejected,
                    changes + other.changes);
        }
    }

    private final Random chance;
    private final List<ModelMember> shard = new ArrayList<>();
    private final Invariants invariants = new Invariants(shard);
    private final PriorityQueue<Arrival> pool = new PriorityQueue<>();
    private final TreeSet<Integer> cuts = new TreeSet<>();
    private final long[] pausedUntil;
    /// What was committed by anybody when a read began.
    private final TreeMap<Long, Integer> reads = new TreeMap<>();

    private boolean isWild = true;
    private long nowNanos;
    private long beatenNanos;
    private long order;
    private Deeds deeds = new Deeds(0, 0, 0, 0, 0, 0);

    /// What leaders change the voters to; who votes first if it never changes.
    private int wanted;

    private final boolean changesVoters;

    /// Members 0 to `voters` - 1 vote first. With more members than that the voters change.
    Walk(long seed, int members, int voters) {
        chance = new Random(seed);
        changesVoters = members > voters;
        wanted = (1 << voters) - 1;
        pausedUntil = new long[members];
        for (int i = 0; i < members; i++)
            shard.add(new ModelMember(
                    i,
                    members,
                    VotingConfiguration.ofFirst(voters),
                    i == 0,
                    new Random(chance.nextLong()),
                    this::observe));
        shard.forEach(ModelMember::start);
    }

    Deeds run(int steps) {
        for (int i = 0; i < steps; i++) {
            if (chance.nextInt(10) == 0) work();
            if (chance.nextInt(50) == 0) disturb();
            pass(chance.nextInt(5) * MILLIS + chance.nextInt(1000));
        }
        settle();
        return deeds;
    }

    private void observe(ModelMember member, Effect effect) {
        invariants.before(member, effect);
        switch (effect) {
            case Effect.ChangeRole change -> {
                if (change.role() instanceof RaftRole.Leader) count(1, 0, 0, 0);
            }
            case Effect.ReadConfirmed(long token) -> {
                count(0, 0, 1, 0);
                int known = reads.getOrDefault(token, Integer.MAX_VALUE);
                if (member.core().committed() < known)
                    fail("C11: n" + member.number + " reads at " + member.core().committed() + ", but " + known
                            + " were committed before");
            }
            case Effect.ReadRejected _ -> count(0, 0, 0, 1);
            case Effect.Fence _ -> count(0, 1, 0, 0);
            case Effect.Send _, Effect.SaveHardState _, Effect.Commit _, Effect.Unfence _, Effect.Fail _ -> {}
        }
    }

    private void count(int elections, int transfers, int confirmed, int rejected) {
        deeds = deeds.plus(new Deeds(elections, 0, transfers, confirmed, rejected, 0));
    }

    /// What the group is there for.
    private void work() {
        var member = shard.get(chance.nextInt(shard.size()));
        member.nowNanos = nowNanos;
        switch (chance.nextInt(4)) {
            case 0 -> read(member);
            case 1 -> {
                if (member.isUp) member.persist();
            }
            default -> {
                if (member.leads()) member.append();
            }
        }
    }

    private void disturb() {
        var member = shard.get(chance.nextInt(shard.size()));
        member.nowNanos = nowNanos;
        int other = chance.nextInt(shard.size());
        switch (chance.nextInt(13)) {
            case 0 -> {
                crash(member);
                if (chance.nextBoolean()) restart(member);
            }
            case 1, 2 -> restart(member);
            case 3 -> cuts.add(member.number * shard.size() + other);
            case 4, 5 -> cuts.clear();
            case 6 -> member.step(new Event.Lost(other));
            case 7 -> member.writesThrough = !member.writesThrough;
            case 8 -> pausedUntil[member.number] = nowNanos + chance.nextInt(3000) * MILLIS;
            case 9 -> member.step(new Event.Transfer(other));
            case 10 -> {
                if (!member.isStranger) member.step(new Event.Eligible(chance.nextInt(3) > 0));
            }
            case 11 -> cutOff(member.number);
            default -> {
                if (changesVoters) wanted = 1 + chance.nextInt((1 << shard.size()) - 1);
                else if (chance.nextInt(20) == 0) loseDisk(member);
            }
        }
    }

    private void crash(ModelMember member) {
        member.crash();
        for (var other : shard) {
            other.nowNanos = nowNanos;
            if (other != member && chance.nextInt(3) > 0) other.step(new Event.Lost(member.number));
        }
    }

    private void restart(ModelMember member) {
        if (!member.isUp) member.start();
    }

    private void cutOff(int member) {
        for (int other = 0; other < shard.size(); other++) {
            if (chance.nextInt(5) > 0) cuts.add(member * shard.size() + other);
            if (chance.nextInt(5) > 0) cuts.add(other * shard.size() + member);
        }
    }

    /// At most one, so that the rest is still a majority.
    private void loseDisk(ModelMember member) {
        if (shard.stream().anyMatch(other -> other.isStranger)) return;
        member.crash();
        member.wipe();
        member.start();
    }

    private void read(ModelMember member) {
        long token = reads.size();
        reads.put(token, invariants.committed.size());
        member.step(new Event.Read(token));
    }

    private void pass(long nanos) {
        nowNanos += nanos;
        boolean isHeartbeat = nowNanos - beatenNanos >= HEARTBEAT_NANOS;
        if (isHeartbeat) beatenNanos = nowNanos;
        boolean areLettersFirst = chance.nextBoolean();
        if (areLettersFirst) arrive();
        for (var member : shard) if (isAwake(member)) act(member, isHeartbeat);
        if (!areLettersFirst) arrive();
        invariants.checkLogs();
    }

    private boolean isAwake(ModelMember member) {
        return member.isUp && pausedUntil[member.number] <= nowNanos;
    }

    private void act(ModelMember member, boolean isHeartbeat) {
        member.nowNanos = nowNanos;
        if (nowNanos >= member.core().deadlineNanos()) member.step(new Event.DeadlinePassed());
        if (member.leads() && isHeartbeat && member.change(wanted)) deeds = deeds.plus(new Deeds(0, 0, 0, 0, 0, 1));
        if (member.leads() && (isHeartbeat || chance.nextInt(8) == 0))
            for (int to = 0; to < shard.size(); to++)
                if (to != member.number)
                    member.ship(to, member.log.size() - (isWild ? chance.nextInt(2) : 0), nowNanos);
        post(member);
    }

    private void post(ModelMember member) {
        for (var letter : member.outbox) {
            boolean isCut = cuts.contains(letter.from() * shard.size() + letter.to());
            if (isCut || (isWild && chance.nextInt(12) == 0)) continue;
            int copies = isWild && chance.nextInt(12) == 0 ? 2 : 1;
            for (int i = 0; i < copies; i++) pool.add(new Arrival(nowNanos + delayNanos(), order++, letter));
        }
        member.outbox.clear();
    }

    private long delayNanos() {
        if (!isWild) return MILLIS;
        long max = chance.nextInt(20) == 0 ? 2000 : 10;
        return chance.nextLong(max * MILLIS);
    }

    private void arrive() {
        while (!pool.isEmpty() && pool.element().atNanos() <= nowNanos) {
            var letter = pool.remove().letter();
            var to = shard.get(letter.to());
            if (pausedUntil[to.number] > nowNanos) {
                pool.add(new Arrival(pausedUntil[to.number], order++, letter));
                continue;
            }
            to.nowNanos = nowNanos;
            to.receive(letter, !shard.get(letter.from()).isStranger);
            post(to);
        }
    }

    /// Everything heals. Then a leader must be found and all must have the same, in the longest election
    /// timeout there is, three common ones and a bit.
    private void settle() {
        isWild = false;
        cuts.clear();
        Arrays.fill(pausedUntil, 0);
        for (var member : shard) {
            member.nowNanos = nowNanos;
            member.writesThrough = true;
            restart(member);
            member.persist();
            if (!member.isStranger) member.step(new Event.Eligible(true));
        }
        long endNanos = nowNanos
                + TimeoutScale.MAX_NANOS
                + 3 * ConsensusConfig.defaults().maxElectionNanos()
                + (changesVoters ? 10_000 : 2_000) * MILLIS;
        while (nowNanos < endNanos) pass(MILLIS);
        var leaders = shard.stream().filter(ModelMember::leads).toList();
        if (leaders.size() != 1) fail("L1: " + leaders.size() + " leaders after all healed");
        var leader = leaders.getFirst();
        if (!leader.core()
                .configuration()
                .equals(VotingConfiguration.of(
                        MemberSet.ofBits(wanted), leader.core().configuration().end())))
            fail("L3: the voters are " + leader.core().configuration() + ", not " + Integer.toBinaryString(wanted));
        for (var member : shard) {
            if (!member.log.equals(leader.log)) fail("L2: n" + member.number + " has not what the leader has");
            if (member.safeMark != leader.log.size())
                fail("L2: n" + member.number + " does not know what is committed");
        }
        deeds = deeds.plus(new Deeds(0, invariants.committed.size(), 0, 0, 0, 0));
    }
}
