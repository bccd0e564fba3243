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
/// A new leader does not know whom its predecessor has refused. It tells the whole group, until every waiting client
/// has had the time to ask again.
final class LockWaiters {
    /// The maximum number of locks with a waiter. Beyond it the oldest waiter is dropped, and asks again by itself.
    static final Tunable MAX_WAITING = new Tunable("LockWaiters.MAX_WAITING", 4096, 64);

    /// How long notifications are collected. A client releases its queues one at a time.
    private static final long COLLECT_NANOS = 50_000_000L;

    private static final long REBALANCE_NANOS = 25_000_000_000L;

    /// A client to notify; empty for all members of the group.
    private record Waiter(String group, Optional<String> client) {}

    private final ShardContext context;
    private final ClientOutbox outbox;
    private final Predicate<String> wantsNotice;
    private final Map<LockKey, String> waiting = new LinkedHashMap<>();
    private final Set<Waiter> due = new LinkedHashSet<>();
    private long ledFromNanos;

    /// Creates the table. `wantsNotice` tests whether a group wants its members to be notified.
    LockWaiters(ShardContext context, ClientOutbox outbox, Predicate<String> wantsNotice) {
        this.context = context;
        this.outbox = outbox;
        this.wantsNotice = wantsNotice;
    }

    void add(LockKey key, String client) {
        waiting.remove(key);
        waiting.put(key, client);
        if (waiting.size() > context.tuned(MAX_WAITING))
            waiting.remove(waiting.keySet().iterator().next());
    }

    void onLeadership() {
        waiting.clear();
        ledFromNanos = context.clock().nanos();
    }

    /// Notifies the waiter of a lock that was released or has expired.
    void onFree(LockKey key) {
        var client = Optional.ofNullable(waiting.remove(key));
        boolean mayBeWanted = client.isPresent() || context.clock().nanos() - ledFromNanos < REBALANCE_NANOS;
        if (!mayBeWanted || !wantsNotice.test(key.group())) return;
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
