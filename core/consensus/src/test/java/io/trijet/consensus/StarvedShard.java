// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/// Three members in virtual time that get the processor only now and then. Letters take a millisecond, and wait
/// until their receiver runs; which comes first then, letters or timers, is left to chance.
final class StarvedShard {
    private static final long MILLIS = 1_000_000;
    private static final long HEARTBEAT_MILLIS = 100;

    private final Random chance;
    private final List<ModelMember> shard = new ArrayList<>();
    private final List<Deque<SentMessage>> inboxes = new ArrayList<>();
    private final Invariants invariants = new Invariants(shard);
    private final long[] sleepsUntil = new long[3];
    private final long[] beaten = new long[3];
    private long millis;
    private long longestSleepMillis;
    private int elections;

    StarvedShard(long seed) {
        chance = new Random(seed);
        for (int i = 0; i < 3; i++) {
            shard.add(new ModelMember(
                    i, 3, VotingConfiguration.ofFirst(3), i == 0, new Random(chance.nextLong()), this::observe));
            inboxes.add(new ArrayDeque<>());
        }
        shard.forEach(ModelMember::start);
    }

    private void observe(ModelMember member, Effect effect) {
        invariants.before(member, effect);
        if (effect instanceof Effect.ChangeRole change && change.role() instanceof RaftRole.Leader) elections++;
    }

    /// From now on everybody sleeps up to this long, again and again, and runs for a few milliseconds between.
    void starve(long longestSleepMillis) {
        this.longestSleepMillis = longestSleepMillis;
    }

    /// How often somebody was elected meanwhile.
    int run(long seconds) {
        int before = elections;
        for (long end = millis + seconds * 1000; millis < end; millis++) {
            for (var member : shard) if (member.isUp && sleepsUntil[member.number] <= millis) act(member);
            for (var member : shard) post(member);
        }
        invariants.checkLogs();
        return elections - before;
    }

    private void act(ModelMember member) {
        member.nowNanos = millis * MILLIS;
        boolean areLettersFirst = chance.nextBoolean();
        if (areLettersFirst) read(member);
        if (member.nowNanos >= member.core().deadlineNanos()) member.step(new Event.DeadlinePassed());
        if (member.leads() && millis - beaten[member.number] >= HEARTBEAT_MILLIS) {
            beaten[member.number] = millis;
            for (var to : shard) if (to != member) member.ship(to.number, member.log.size(), member.nowNanos);
        }
        if (!areLettersFirst) read(member);
        if (longestSleepMillis > 0 && chance.nextInt(20) == 0)
            sleepsUntil[member.number] = millis + chance.nextLong(longestSleepMillis);
    }

    private void read(ModelMember member) {
        var inbox = inboxes.get(member.number);
        while (!inbox.isEmpty()) member.receive(inbox.remove(), true);
    }

    private void post(ModelMember from) {
        for (var letter : from.outbox) inboxes.get(letter.to()).add(letter);
        from.outbox.clear();
    }

    /// Milliseconds until another member leads. `dies`: its connections break, too; else it is only silent, for
    /// ever.
    long replaceLeader(boolean dies) {
        var leader = shard.stream().filter(ModelMember::leads).findFirst().orElseThrow();
        leader.crash();
        if (dies)
            for (var other : shard) {
                other.nowNanos = millis * MILLIS;
                other.step(new Event.Lost(leader.number));
            }
        long since = millis;
        while (shard.stream().noneMatch(ModelMember::leads)) {
            if (millis - since > 60_000) throw new AssertionError("nobody leads after a minute");
            for (var member : shard) if (member.isUp && sleepsUntil[member.number] <= millis) act(member);
            for (var member : shard) post(member);
            millis++;
        }
        return millis - since;
    }
}
