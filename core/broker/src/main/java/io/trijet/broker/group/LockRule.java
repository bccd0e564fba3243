// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import org.jspecify.annotations.Nullable;

/// Decides which client may lock a queue for ordered consumption.
///
/// An owner keeps its queue for `EXPIRY_NANOS` after its last request. The client considers its lock valid for half
/// that time (RocketMQ: `ProcessQueue.REBALANCE_LOCK_MAX_LIVE_TIME`), so no other client gets the queue while it may
/// still be consuming.
final class LockRule {
    /// How long a lock lasts without renewal (RocketMQ: `RebalanceLockManager.REBALANCE_LOCK_MAX_LIVE_TIME`).
    static final long EXPIRY_NANOS = 60_000_000_000L;

    enum Verdict {
        /// The client already owns the lock, so only the renewal time changes.
        RENEW,
        /// The lock is free or has expired.
        TAKE,
        /// Another client owns the lock.
        REFUSE
    }

    private LockRule() {}

    static Verdict decide(@Nullable String owner, String client, long sinceRenewalNanos) {
        if (owner == null) return Verdict.TAKE;
        if (owner.equals(client)) return Verdict.RENEW;
        return sinceRenewalNanos >= EXPIRY_NANOS ? Verdict.TAKE : Verdict.REFUSE;
    }
}
