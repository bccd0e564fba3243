// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.access;

import io.trijet.environment.Clock;
import io.trijet.protocol.access.SecretUse;
import io.trijet.shard.state.User;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks which users signed with the new and with the previous secret on this node during a rotation. Thread-safe.
///
/// An entry is kept until the cluster has recorded it. It is updated once per `STEP_MILLIS`, so a busy user costs
/// almost nothing.
public final class RotatedSecrets {
    public static final long STEP_MILLIS = 60_000;
    /// The maximum number of entries in one report, which must fit into one log record.
    private static final int MAX_REPORTED = 1000;

    private final Clock clock;
    private final ConcurrentHashMap<String, SecretUse> byUser = new ConcurrentHashMap<>();

    RotatedSecrets(Clock clock) {
        this.clock = clock;
    }

    void used(User user, boolean isFormer) {
        if (user.rotation().isEmpty()) return;
        var rotation = user.rotation().get();
        long now = clock.wallMillis();
        if (now - (isFormer ? rotation.formerUsedMillis() : rotation.newUsedMillis()) < STEP_MILLIS) return;
        var use = new SecretUse(user.name(), isFormer ? 0 : now, isFormer ? now : 0);
        byUser.merge(user.name(), use, SecretUse::and);
    }

    /// Returns the uses of secrets seen on this node that are not yet recorded in the cluster's log, at most
    /// `MAX_REPORTED`.
    public List<SecretUse> unreported() {
        return byUser.isEmpty()
                ? List.of()
                : byUser.values().stream().limit(MAX_REPORTED).toList();
    }

    /// Forgets the given uses of secrets, which are now recorded in the cluster's log.
    public void reported(Collection<SecretUse> uses) {
        for (var use : uses) byUser.remove(use.user(), use);
    }
}
