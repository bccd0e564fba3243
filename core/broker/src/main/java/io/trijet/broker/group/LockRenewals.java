// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.shard.state.LockAge;
import io.trijet.storage.index.QueueKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// What the leader has seen of each lock's owner since it began to count.
///
/// Owned by the shard's lane. Locks are also deleted with their topic or consumer group, without notifying this class,
/// so the entries of deleted locks are purged whenever the number of entries has doubled.
final class LockRenewals {
    static final Tunable MIN_KEPT = new Tunable("LockRenewals.MIN_KEPT", 1024, 1);

    /// Identifies a consumer group's lock on a queue.
    record LockKey(String group, QueueKey queue) {}

    /// The fields of a `LockAge`, and the time at which the owner got the lock, or `UNKNOWN`.
    record Renewal(long renewedMillis, long absentMillis, long takenMillis) {
        static final long UNKNOWN = -1;

        LockAge age() {
            return new LockAge(renewedMillis, absentMillis);
        }
    }

    private final Predicate<LockKey> isLocked;
    private final Map<LockKey, Renewal> renewals = new HashMap<>();
    private final int minKept;
    private int room;

    LockRenewals(Predicate<LockKey> isLocked, Tuning tuning) {
        minKept = tuning.get(MIN_KEPT);
        this.isLocked = isLocked;
        room = minKept;
    }

    void clear() {
        renewals.clear();
    }

    /// Records that the locks get a new owner. They need not be locked yet, so the purge comes first.
    void take(List<LockKey> keys, long nowMillis) {
        purgeUnlessRoomFor(keys.size());
        for (var key : keys) renewals.put(key, new Renewal(nowMillis, LockAge.PRESENT, nowMillis));
    }

    void set(LockKey key, LockAge age) {
        long takenMillis = of(key).map(Renewal::takenMillis).orElse(Renewal.UNKNOWN);
        if (!renewals.containsKey(key)) purgeUnlessRoomFor(1);
        renewals.put(key, new Renewal(age.renewedMillis(), age.absentMillis(), takenMillis));
    }

    private void purgeUnlessRoomFor(int count) {
        if (renewals.size() + count <= room) return;
        renewals.keySet().removeIf(isLocked.negate());
        room = Math.max(minKept, 2 * renewals.size());
    }

    void forget(LockKey key) {
        renewals.remove(key);
    }

    Optional<Renewal> of(LockKey key) {
        return Optional.ofNullable(renewals.get(key));
    }

    int count() {
        return renewals.size();
    }
}
