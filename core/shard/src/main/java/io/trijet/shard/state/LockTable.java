// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.storage.index.QueueKey;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The queue locks of a shard, and its *lock clock*. Immutable.
///
/// A leader continues the clock from its last logged value, with its own monotonic time. The clock therefore never runs
/// faster than real time, whatever the nodes' wall clocks show, and it stands still while there is no leader.
public final class LockTable {
    static final LockTable EMPTY = new LockTable(NestedMap.empty(StateSizes.LOCKS), 0, 0);

    /// A lock with its group and queue.
    public record Row(String group, QueueKey queue, QueueLock lock) {}

    private final NestedMap<QueueKey, QueueLock> locks;
    private final long clockMillis;
    private final long countedFromMillis;

    private LockTable(NestedMap<QueueKey, QueueLock> locks, long clockMillis, long countedFromMillis) {
        this.locks = locks;
        this.clockMillis = clockMillis;
        this.countedFromMillis = countedFromMillis;
    }

    /// Returns the last logged time of the lock clock.
    public long clockMillis() {
        return clockMillis;
    }

    /// Returns the time before which nothing counts toward the age of a lock.
    public long countedFromMillis() {
        return countedFromMillis;
    }

    public @Nullable QueueLock get(String group, QueueKey queue) {
        return locks.get(group, queue);
    }

    public Map<QueueKey, QueueLock> of(String group) {
        return locks.of(group);
    }

    /// Returns the lock's logged age, as far as it counts.
    public Optional<LockAge> ageOf(QueueLock lock) {
        return Optional.ofNullable(lock.age()).map(age -> age.countedFrom(countedFromMillis));
    }

    /// Iterates over all locks, ordered by group and queue.
    public Iterator<Row> rows() {
        var elements = locks.elements();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return elements.hasNext();
            }

            @Override
            public Row next() {
                var element = elements.next();
                return new Row(element.name(), element.key(), element.value());
            }
        };
    }

    int size() {
        return locks.size();
    }

    long bytes() {
        return locks.bytes();
    }

    LockTable after(StateChange.QueuesLocked change) {
        var ofGroup = locks.sized(change.group());
        for (var queue : change.queues()) ofGroup = ofGroup.with(queue, change.lock());
        return with(locks.with(change.group(), ofGroup));
    }

    LockTable after(StateChange.LockClockSet change) {
        return new LockTable(locks, change.clockMillis(), change.countedFromMillis());
    }

    LockTable without(String group, List<QueueKey> queues) {
        var ofGroup = locks.sized(group);
        for (var queue : queues) ofGroup = ofGroup.without(queue);
        return with(locks.with(group, ofGroup));
    }

    LockTable withoutGroup(String group) {
        return with(locks.without(group));
    }

    LockTable withoutRange(QueueKey first, QueueKey end) {
        return with(locks.withoutRange(first, end));
    }

    LockTable withoutRange(String group, QueueKey first, QueueKey end) {
        return with(locks.withoutRange(group, first, end));
    }

    private LockTable with(NestedMap<QueueKey, QueueLock> changed) {
        return new LockTable(changed, clockMillis, countedFromMillis);
    }
}
