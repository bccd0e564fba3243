// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.group.LockRenewals.LockKey;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.LockTable;
import io.trijet.shard.state.QueueLock;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// The leader's pass over all queue locks: logs the ages of overdue locks for the next leader, announces those that
/// have expired, and deletes abandoned ones. Owned by the shard's lane.
///
/// A lock that is renewed in time costs no record. An overdue lock is logged once, and the lock clock with each pass
/// until that lock has expired.
final class LockSweep {
    /// The time without renewal after which a lock is deleted, so that it does not count against the limits for ever.
    /// It is well above the expiry, so that an owner that was only paused needs no new room in the state.
    private static final long ABANDONED_MILLIS = 5 * LockRule.EXPIRY_MILLIS;

    /// The number of locks that are examined before the lane is yielded.
    private static final Tunable STEP = new Tunable("LockSweep.STEP", 1024, 1);

    /// Locks that one record can hold.
    private record Alike(String group, QueueLock lock) {}

    private final ShardContext context;
    private final QueueLocks.Parts parts;
    private final LockAges ages;
    private final BiConsumer<String, List<QueueKey>> release;
    private final LockWaiters waiters;
    private final Job pass;
    private Iterator<LockTable.Row> rows = Collections.emptyIterator();
    /// The lock clock at the start of this pass, and of the last one that this leader has completed.
    private long beganMillis;

    private long announcedMillis;
    /// Whether this pass has seen a lock that a new leader would take for unexpired, unless the clock is logged.
    private boolean isClockDue;

    LockSweep(
            ShardContext context,
            QueueLocks.Parts parts,
            LockAges ages,
            LockWaiters waiters,
            BiConsumer<String, List<QueueKey>> release) {
        this.context = context;
        this.parts = parts;
        this.ages = ages;
        this.waiters = waiters;
        this.release = release;
        pass = Job.inEach(parts.leadership()::termScope, "sweeping locks", ReadPriority.BACKGROUND, this::step);
    }

    /// Makes the next pass announce all expired locks, because the last leader may not have.
    void onLeadership() {
        beganMillis = Long.MIN_VALUE;
        announcedMillis = Long.MIN_VALUE;
        rows = Collections.emptyIterator();
    }

    /// Begins a pass, unless one is running.
    void begin() {
        if (pass.isActive()) return;
        isClockDue = false;
        beganMillis = ages.nowMillis();
        rows = table().rows();
        pass.run();
    }

    private Next step() {
        if (!parts.leadership().isHere() || parts.appender().isStalled()) return Next.DONE;
        var abandoned = new LinkedHashMap<String, List<QueueKey>>();
        var aged = new LinkedHashMap<Alike, List<QueueKey>>();
        for (int left = context.tuned(STEP); left > 0 && rows.hasNext(); left--) {
            var row = rows.next();
            examine(new LockKey(row.group(), row.queue()), abandoned, aged);
        }
        abandoned.forEach(release);
        // The clock comes first, so that no logged age lies in its future.
        if (!aged.isEmpty() || (isClockDue && !rows.hasNext()))
            propose(new StateChange.LockClockSet(ages.nowMillis(), table().countedFromMillis()));
        aged.forEach((alike, queues) -> propose(new StateChange.QueuesLocked(alike.group, alike.lock, queues)));
        if (rows.hasNext()) return Next.MORE;
        announcedMillis = beganMillis;
        rows = Collections.emptyIterator();
        return Next.DONE;
    }

    private void examine(LockKey key, Map<String, List<QueueKey>> abandoned, Map<Alike, List<QueueKey>> aged) {
        // The pass may have begun with an older table.
        var lock = table().get(key.group(), key.queue());
        if (lock == null) return;
        var age = ages.observe(key, lock);
        long now = ages.nowMillis();
        long expiry = ages.expiryMillis(key, lock);
        if (announcedMillis < expiry && expiry <= beganMillis) waiters.onFree(key);
        if (now - age.renewedMillis() >= ABANDONED_MILLIS) {
            abandoned.computeIfAbsent(key.group(), _ -> new ArrayList<>()).add(key.queue());
        } else if (mayLogAges() && (lock.age() != null || LockRule.isOverdue(age, now))) {
            isClockDue |= table().clockMillis() < expiry;
            if (table().ageOf(lock).filter(age::equals).isPresent()) return;
            var alike = new Alike(key.group(), new QueueLock(lock.owner(), lock.mayOverrun(), age));
            aged.computeIfAbsent(alike, _ -> new ArrayList<>()).add(key.queue());
        }
    }

    /// Returns true only in `raft`. A lock with a logged age cannot be renewed without a commit, and a master may lead
    /// for hours without the slave that it needs for one.
    private boolean mayLogAges() {
        return parts.level().current() >= FeatureLevel.LOCK_AGES
                && context.config().electsLeaders();
    }

    private void propose(StateChange change) {
        parts.machine().propose(change, AppendListener.NOBODY);
    }

    private LockTable table() {
        return parts.machine().state().locks();
    }
}
