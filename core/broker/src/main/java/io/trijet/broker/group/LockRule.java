// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.shard.state.LockAge;

/// Decides when a queue lock expires, so that another client may take it. Pure; all times are on the lock clock.
///
/// Official clients renew their locks every 20 s, send a heartbeat every 30 s, and start no message later than 30 s
/// after a renewal (RocketMQ: `ProcessQueue.REBALANCE_LOCK_MAX_LIVE_TIME`). An owner that is registered keeps its lock
/// for a minute. One that has gone keeps it only until it has surely stopped consuming, and would have been heard from
/// if it were reconnecting.
final class LockRule {
    /// How long a lock lasts without renewal (RocketMQ: `RebalanceLockManager.REBALANCE_LOCK_MAX_LIVE_TIME`).
    static final long EXPIRY_MILLIS = 60_000;

    /// How long an absent owner's lock lasts without renewal: the client's 30 s, its request timeout of 1 s, and 4 s
    /// to finish its last message.
    static final long SHORT_EXPIRY_MILLIS = 35_000;

    /// The time within which a running client sends a heartbeat, and so is registered again.
    static final long HEARTBEAT_MILLIS = 32_000;

    /// The time within which a running client renews its locks.
    static final long RENEWAL_MILLIS = 25_000;

    private LockRule() {}

    /// Returns the time at which the lock expires. `ledFromMillis` is the start of the current leadership: renewals
    /// fail during a leader change, so an owner that is not known to have gone gets the time for another.
    static long expiryMillis(LockAge age, boolean mayOverrun, long ledFromMillis) {
        long unrenewed = Math.max(age.renewedMillis() + EXPIRY_MILLIS, ledFromMillis + RENEWAL_MILLIS);
        if (!age.isOwnerAbsent()) return unrenewed;
        long stopped = age.renewedMillis() + (mayOverrun ? EXPIRY_MILLIS : SHORT_EXPIRY_MILLIS);
        return Math.min(unrenewed, Math.max(stopped, age.absentMillis() + HEARTBEAT_MILLIS));
    }

    /// Returns true if the owner has gone, or has missed a renewal.
    static boolean isOverdue(LockAge age, long nowMillis) {
        return age.isOwnerAbsent() || nowMillis - age.renewedMillis() >= RENEWAL_MILLIS;
    }
}
