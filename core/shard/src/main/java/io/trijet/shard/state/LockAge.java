// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

/// When a queue lock was last renewed, and since when its owner has been registered on no node, or `PRESENT`. Both are
/// times on the shard's lock clock; see `LockTable`.
public record LockAge(long renewedMillis, long absentMillis) {
    public static final long PRESENT = -1;

    public static LockAge renewedAt(long millis) {
        return new LockAge(millis, PRESENT);
    }

    public boolean isOwnerAbsent() {
        return absentMillis != PRESENT;
    }

    /// Returns this age without the time before `millis`.
    LockAge countedFrom(long millis) {
        return new LockAge(Math.max(renewedMillis, millis), isOwnerAbsent() ? Math.max(absentMillis, millis) : PRESENT);
    }
}
