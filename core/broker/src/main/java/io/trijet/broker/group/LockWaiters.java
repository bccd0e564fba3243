// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.group.LockRenewals.LockKey;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Push;
import io.trijet.protocol.PushToClient;
import io.trijet.shard.ShardContext;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// The client that was last refused each lock. It is told to rebalance when the lock becomes free, because Java clients
/// before 5.0, Go and C++ ask again only at their next rebalance, up to 20 s later. Owned by the shard's lane.
///
/// A leader does not know whom its predecessor refused, so the whole group waits for a lock whose owner has gone.
final class LockWaiters {
    /// The maximum number of locks with a waiter. Beyond it the oldest waiter is dropped, and asks again by itself.
    static final Tunable MAX_WAITING = new Tunable("LockWaiters.MAX_WAITING", 4096, 64);

    /// How long notifications are collected. A client releases its queues one at a time.
    private static final long COLLECT_NANOS = 50_000_000L;

    /// `client` is empty if any member of the group may be waiting.
    private record Waiter(String group, Optional<String> client) {}

    private final ShardContext context;
    private final ClientOutbox outbox;
    private final Predicate<LockKey> isFree;
    private final Map<LockKey, Optional<String>> waiting = new LinkedHashMap<>();
    private final Set<Waiter> due = new LinkedHashSet<>();

    LockWaiters(ShardContext context, ClientOutbox outbox, Predicate<LockKey> isFree) {
        this.context = context;
        this.outbox = outbox;
        this.isFree = isFree;
    }

    void add(LockKey key, String client) {
        waiting.remove(key);
        waiting.put(key, Optional.of(client));
        if (waiting.size() > context.tuned(MAX_WAITING))
            waiting.remove(waiting.keySet().iterator().next());
    }

    /// Lets the lock's whole group wait for it, unless a refused client is known or would be displaced.
    void addGroup(LockKey key) {
        if (waiting.size() < context.tuned(MAX_WAITING)) waiting.putIfAbsent(key, Optional.empty());
    }

    void clear() {
        waiting.clear();
    }

    /// Notifies the waiters of locks that have expired or were deleted.
    void notifyFreed() {
        waiting.keySet().stream().filter(isFree).toList().forEach(this::released);
    }

    void released(LockKey key) {
        var client = waiting.remove(key);
        if (client == null) return;
        if (due.isEmpty()) context.after(COLLECT_NANOS, this::notifyDue);
        due.add(new Waiter(key.group(), client));
    }

    private void notifyDue() {
        for (var each : due) {
            var push = Push.consumerIdsChanged(each.group);
            each.client.ifPresentOrElse(
                    client -> outbox.toClient(new PushToClient(client, each.group, push), false),
                    () -> outbox.toConsumers(each.group, push));
        }
        due.clear();
    }
}
