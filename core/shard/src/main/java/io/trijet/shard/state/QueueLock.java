// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import org.jspecify.annotations.Nullable;

/// A consumer group's lock on a queue. `mayOverrun` is set if the owner may go on consuming after its own lock time has
/// run out.
///
/// `age` is null unless a leader has found the lock overdue. While it is set, no renewal is granted without a committed
/// record that clears it, so every later leader can rely on it.
public record QueueLock(
        String owner, boolean mayOverrun, @Nullable LockAge age) {
    /// Returns true if the lock has only an owner, as at every feature level.
    boolean isPlain() {
        return !mayOverrun && age == null;
    }
}
