// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.index.QueueKey;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/// The last lock request of the owner of each locked queue.
///
/// Owned by the shard's lane. Locks are also deleted with their topic or consumer group, without notifying this class,
/// so the entries of deleted locks are purged whenever the number of entries has doubled.
final class LockRenewals {
    static final Tunable MIN_KEPT = new Tunable("LockRenewals.MIN_KEPT", 1024, 1);

    /// Identifies a consumer group's lock on a queue.
    record LockKey(String group, QueueKey queue) {}

    private final Predicate<LockKey> isLocked;
    private final Map<LockKey, Long> renewedNanos = new HashMap<>();
    private final int minKept;
    private int room;
    private long leadingSinceNanos;

    LockRenewals(Predicate<LockKey> isLocked, Tuning tuning) {
        minKept = tuning.get(MIN_KEPT);
        this.isLocked = isLocked;
        room = minKept;
    }

    /// Called when leadership changes; treats all existing locks as renewed at `nowNanos`.
    void renewAll(long nowNanos) {
        renewedNanos.clear();
        leadingSinceNanos = nowNanos;
    }

    void renew(LockKey key, long nowNanos) {
        renewedNanos.put(key, nowNanos);
        if (renewedNanos.size() <= room) return;
        renewedNanos.keySet().removeIf(known -> !known.equals(key) && !isLocked.test(known));
        room = Math.max(minKept, 2 * renewedNanos.size());
    }

    void forget(LockKey key) {
        renewedNanos.remove(key);
    }

    long lastNanos(LockKey key) {
        return renewedNanos.getOrDefault(key, leadingSinceNanos);
    }

    int count() {
        return renewedNanos.size();
    }
}
