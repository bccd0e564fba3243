// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.group.LockRenewals.LockKey;
import io.trijet.broker.group.LockRenewals.Renewal;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.Replication;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.state.LockAge;
import io.trijet.shard.state.LockTable;
import io.trijet.shard.state.QueueLock;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.OptionalLong;

/// The leader's knowledge of how old each queue lock is. Owned by the shard's lane.
///
/// An age is never more than the truth. It is what this leader has seen; else what an earlier one has logged
/// (`LockSweep`); else the lock counts as renewed at the start of this leadership. After an outage all locks count as
/// renewed, because their owners could neither renew nor register.
public final class LockAges {
    /// The time without a leader that counts as an outage. A failover takes much less.
    private static final long OUTAGE_NANOS = 10_000_000_000L;

    public record Sources(
            StateMachine machine,
            Replication replication,
            ShardLeadership leadership,
            FailureDetector detector,
            SharedMemberships memberships,
            FeatureLevel level) {}

    private final ShardContext context;
    private final Sources sources;
    private final LockRenewals renewals;
    /// The start of this leadership or the end of its last outage, on the node's clock and on the lock clock.
    private long ledFromNanos;

    private long ledFromMillis;
    /// The last time at which this node led the shard, or knew a running leader.
    private long hadLeaderNanos;

    public LockAges(ShardContext context, Sources sources) {
        this.context = context;
        this.sources = sources;
        renewals = new LockRenewals(key -> table().get(key.group(), key.queue()) != null, context.tuning());
        ledFromNanos = context.clock().nanos();
        hadLeaderNanos = ledFromNanos - OUTAGE_NANOS;
    }

    /// Continues the lock clock from the log. A new generation may have lost the record of a renewal, so it inherits no
    /// ages.
    void onLeadership() {
        countFrom(table().clockMillis());
        long term = sources.leadership.term();
        boolean isFork = sources.replication.forks().stream().anyMatch(fork -> fork.term() >= term);
        if (isFork && sources.leadership.isHere()) forgetAges();
        watchForOutage();
    }

    /// Forgets all ages if this node leads after an outage, which may be a pause of its own. Called on every node each
    /// second, and before locks are granted.
    void watchForOutage() {
        boolean leads = sources.leadership.isHere();
        if (!leads && !followsRunningLeader()) return;
        long now = context.clock().nanos();
        if (leads && now - hadLeaderNanos >= OUTAGE_NANOS) forgetAges();
        hadLeaderNanos = now;
    }

    private boolean followsRunningLeader() {
        return sources.leadership
                .leader()
                .filter(leader -> !leader.equals(context.config().self()))
                .filter(leader -> sources.detector.health(leader).state() == MemberHealth.State.ALIVE)
                .isPresent();
    }

    private void forgetAges() {
        long now = nowMillis();
        countFrom(now);
        if (table().clockMillis() > table().countedFromMillis())
            sources.machine.propose(new StateChange.LockClockSet(now, now), AppendListener.NOBODY);
    }

    private void countFrom(long millis) {
        renewals.clear();
        ledFromNanos = context.clock().nanos();
        ledFromMillis = millis;
    }

    /// Returns the time on the lock clock.
    long nowMillis() {
        return ledFromMillis + (context.clock().nanos() - ledFromNanos) / 1_000_000;
    }

    void take(List<LockKey> keys) {
        renewals.take(keys, nowMillis());
    }

    void renew(LockKey key) {
        renewals.set(key, LockAge.renewedAt(nowMillis()));
    }

    void forget(LockKey key) {
        renewals.forget(key);
    }

    /// Notes whether the lock's owner has gone or come back, and returns the lock's age. An owner is absent only once
    /// all running nodes have reported their clients.
    LockAge observe(LockKey key, QueueLock lock) {
        var known = known(key, lock);
        var age = known;
        if (isRegistered(key.group(), lock.owner())) age = LockAge.renewedAt(known.renewedMillis());
        else if (!known.isOwnerAbsent()
                && sources.level.current() >= FeatureLevel.LOCK_AGES
                && sources.memberships.isComplete()) age = new LockAge(known.renewedMillis(), nowMillis());
        if (!age.equals(known)) renewals.set(key, age);
        return age;
    }

    private LockAge known(LockKey key, QueueLock lock) {
        return renewals.of(key)
                .map(Renewal::age)
                .or(() -> table().ageOf(lock))
                .orElseGet(() -> LockAge.renewedAt(ledFromMillis));
    }

    /// Returns the time on the lock clock at which the lock expires.
    long expiryMillis(LockKey key, QueueLock lock) {
        var age = known(key, lock);
        if (isRegistered(key.group(), lock.owner())) age = LockAge.renewedAt(age.renewedMillis());
        return LockRule.expiryMillis(age, lock.mayOverrun(), ledFromMillis);
    }

    /// Returns the time that the lock has left, or 0 if it has expired.
    long untilExpiryMillis(LockKey key, QueueLock lock) {
        return Math.max(0, expiryMillis(key, lock) - nowMillis());
    }

    boolean wasRenewedWithin(LockKey key, long millis) {
        return renewals.of(key)
                .filter(renewal -> nowMillis() - renewal.renewedMillis() < millis)
                .isPresent();
    }

    boolean isRegistered(String group, String client) {
        var members = sources.memberships.of(group);
        return members != null && members.ids().contains(client);
    }

    /// Returns the time left to the queue's lock if its owner has gone or missed a renewal. Empty on a follower.
    public OptionalLong overdueExpiryMillis(String group, QueueKey queue) {
        var lock = table().get(group, queue);
        if (lock == null || !sources.leadership.isHere()) return OptionalLong.empty();
        var key = new LockKey(group, queue);
        boolean isOverdue = !isRegistered(group, lock.owner())
                || LockRule.isOverdue(LockAge.renewedAt(known(key, lock).renewedMillis()), nowMillis());
        return isOverdue ? OptionalLong.of(untilExpiryMillis(key, lock)) : OptionalLong.empty();
    }

    /// Returns how long the queue's lock has had its owner, if this leader has granted it.
    public OptionalLong ownedMillis(String group, QueueKey queue) {
        return renewals.of(new LockKey(group, queue)).stream()
                .filter(renewal -> renewal.takenMillis() != Renewal.UNKNOWN)
                .mapToLong(renewal -> nowMillis() - renewal.takenMillis())
                .findAny();
    }

    private LockTable table() {
        return sources.machine.state().locks();
    }
}
