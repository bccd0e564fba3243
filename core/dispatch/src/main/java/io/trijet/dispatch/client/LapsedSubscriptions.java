// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.dispatch.client.SharedMemberships.Members;
import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.body.MessageModel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the subscriptions of a broadcasting group for a while after their registrations have ended. Written by the
/// first shard's lane; any thread may read.
///
/// Java 4.9 sends no heartbeat on a new connection, so a consumer that has lost all its connections is registered
/// nowhere for up to 30 s. A clustering consumer can be made to send one by a rebalance; a broadcasting one cannot.
/// Only an SQL filter depends on this table, because the client applies tags itself.
public final class LapsedSubscriptions {
    /// A little longer than the clients' interval between heartbeats.
    private static final long KEPT_NANOS = 35_000_000_000L;

    /// The estimated heap size of an entry and its timer, excluding names and subscriptions.
    private static final int ENTRY_BYTES = 600;
    /// The estimated heap size of a member's id, excluding its characters.
    private static final int ID_BYTES = 90;

    private record Lapsed(Members members, long bytes, Lane.Timer expiry) {}

    private final Clock clock;
    private final Lane lane;
    private final MemoryAccount memory;
    private final Map<String, Lapsed> byGroup = new ConcurrentHashMap<>();

    /// Creates an empty table. `lane` is the first shard's lane.
    public LapsedSubscriptions(Clock clock, MemoryBudget budget, Lane lane) {
        this.clock = clock;
        this.lane = lane;
        memory = budget.open(MemoryHolder.REGISTRATIONS);
    }

    /// Called when a group's members have changed. `now` is null if none is left.
    void changed(String group, Members before, @Nullable Members now) {
        if (before.first().model() != MessageModel.BROADCASTING || covers(now, before)) return;
        var earlier = byGroup.get(group);
        var kept = earlier != null && covers(earlier.members, before) ? earlier.members : before;
        // The entry stays in the table until it is replaced, because other lanes read it meanwhile.
        if (earlier != null) release(earlier);
        long bytes = bytesOf(group, kept);
        if (!memory.hasRoom(bytes + memory.heldBytes())) {
            byGroup.remove(group);
            return;
        }
        memory.reserve(bytes);
        var expiry = lane.at(clock.nanos() + KEPT_NANOS, () -> forget(group));
        byGroup.put(group, new Lapsed(kept, bytes, expiry));
    }

    /// Returns the group's members as they were before a subscription lapsed, or null if none has lately.
    @Nullable
    Members of(String group) {
        var lapsed = byGroup.get(group);
        return lapsed == null ? null : lapsed.members;
    }

    /// Returns whether any kept subscription is missing from its group's current members.
    boolean isAnyMissing(Function<String, @Nullable Members> current) {
        return byGroup.entrySet().stream()
                .anyMatch(each -> !covers(current.apply(each.getKey()), each.getValue().members));
    }

    private static boolean covers(@Nullable Members one, Members other) {
        return one != null
                && other.subscriptions().values().stream().allMatch(each -> one.knows(each.topic(), each.version()));
    }

    private static long bytesOf(String group, Members members) {
        long bytes = ENTRY_BYTES + 2L * group.length();
        for (var id : members.ids()) bytes += ID_BYTES + 2L * id.length();
        for (var subscription : members.first().subscriptions()) bytes += subscription.roughBytes();
        for (var subscription : members.subscriptions().values()) bytes += subscription.roughBytes();
        return bytes;
    }

    private void forget(String group) {
        var lapsed = byGroup.remove(group);
        if (lapsed != null) release(lapsed);
    }

    private void release(Lapsed lapsed) {
        lapsed.expiry.cancel();
        memory.release(lapsed.bytes);
    }
}
