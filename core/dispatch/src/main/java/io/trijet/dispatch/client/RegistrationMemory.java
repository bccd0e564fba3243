// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.dispatch.client.ClientRegistry.Registration.TooMany;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.body.ConsumerRegistration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// Counts the registrations of this node and of the others in the memory budget, and lets equal ones share their groups
/// and subscriptions. A remoting client registers once per broker name and node, which is nine times in a default
/// cluster. Owned by the first shard's lane.
///
/// Every node holds all registrations of the cluster, so what one node admits fits the others if their heaps and loads
/// are alike. Otherwise registrations may exceed the share, up to a quarter of the heap.
public final class RegistrationMemory {
    /// The estimated heap size of a client, its address and its table entries.
    private static final int REGISTRATION_BYTES = 400;
    /// The estimated heap size of a client's entry in one group's member set.
    private static final int LINK_BYTES = 48;

    private static final int GROUPS_BYTES = 240;
    /// The estimated heap size of a producer group. Includes the group's table entries, since the client may be its
    /// only member.
    private static final int PRODUCER_GROUP_BYTES = 300;

    private static final int CONSUMER_GROUP_BYTES = 720;

    private record Groups(SortedSet<String> producers, SortedMap<String, ConsumerRegistration> consumers) {
        static Groups of(Client client) {
            return new Groups(client.producerGroups(), client.memberships());
        }

        long bytes() {
            long bytes = GROUPS_BYTES;
            for (var group : producers) bytes += PRODUCER_GROUP_BYTES + group.length();
            for (var consumer : consumers.values()) {
                bytes += CONSUMER_GROUP_BYTES + consumer.group().length();
                for (var subscription : consumer.subscriptions()) bytes += subscription.roughBytes();
            }
            return bytes;
        }
    }

    private static final class Shared {
        private final Groups groups;
        private int references;

        Shared(Groups groups) {
            this.groups = groups;
        }
    }

    private final MemoryAccount account;
    private final long ceilingBytes;
    private final Map<Groups, Shared> shared = new HashMap<>();

    public RegistrationMemory(MemoryBudget budget) {
        account = budget.open(MemoryHolder.REGISTRATIONS);
        ceilingBytes = budget.heapBytes() / 4;
    }

    /// Returns an error if there is not enough memory to add or replace a local client's registration; otherwise
    /// empty. A replacement that is no larger than the old registration is rejected only if registrations already
    /// fill a quarter of the heap.
    Optional<TooMany> rejection(@Nullable Client before, Client after) {
        if (after.equals(before)) return Optional.empty();
        boolean grows = before == null || unsharedBytes(after) > unsharedBytes(before);
        long bytes = shared.containsKey(Groups.of(after)) ? ownBytes(after) : unsharedBytes(after);
        boolean fits = grows ? account.hasRoom(bytes) : !isAtCeiling();
        return fits ? Optional.empty() : Optional.of(new TooMany(account.reject()));
    }

    /// Returns whether registrations fill a quarter of the heap, in which case no more may be copied from other
    /// nodes.
    public boolean isAtCeiling() {
        return account.heldBytes() >= ceilingBytes;
    }

    /// Returns whether registrations use less than 75% of their memory ceiling. Registrations of other nodes that
    /// were dropped for lack of memory can then be requested again.
    public boolean isWellBelowCeiling() {
        return account.heldBytes() < ceilingBytes / 4 * 3;
    }

    /// Charges the client's registration to the memory budget. Returns an equal client whose group data is shared
    /// with identical registrations; the caller must store that instance, and later pass it to `release`.
    public Client retain(Client client) {
        var known = shared.computeIfAbsent(Groups.of(client), Shared::new);
        account.reserve(known.references++ == 0 ? unsharedBytes(client) : ownBytes(client));
        return client.withGroups(known.groups.producers, known.groups.consumers);
    }

    public void release(@Nullable Client client) {
        if (client == null) return;
        var left = shared.computeIfPresent(Groups.of(client), (_, known) -> --known.references == 0 ? null : known);
        account.release(left == null ? unsharedBytes(client) : ownBytes(client));
    }

    private static long unsharedBytes(Client client) {
        return ownBytes(client) + Groups.of(client).bytes();
    }

    private static long ownBytes(Client client) {
        long groupCount =
                (long) client.producerGroups().size() + client.memberships().size();
        return REGISTRATION_BYTES + 2L * client.id().length() + LINK_BYTES * groupCount;
    }
}
