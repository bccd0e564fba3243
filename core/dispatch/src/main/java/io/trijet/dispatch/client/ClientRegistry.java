// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.Connection;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Subscription;
import io.trijet.storage.PersistentMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The clients connected to this node, with their producer and consumer groups (RocketMQ: `ProducerManager`,
/// `ConsumerManager`).
///
/// Owned by the shard's lane. A registration lives as long as its connection, and at most `expiry` after its latest
/// heartbeat. Two connections of one client are two registrations with one name. Mutating methods return the consumer
/// groups whose members or subscriptions changed, whose members must be notified.
public final class ClientRegistry {
    /// The maximum number of tags in one subscription.
    static final int MAX_TAGS = 1024;

    /// How long a client's heartbeat may still arrive on a connection that it has replaced.
    private static final long REPLACEMENT_NANOS = 5_000_000_000L;

    /// Limits for registered clients, and the time after which one expires without another heartbeat.
    public record Limits(int clients, int groupsPerClient, int subscriptionsPerGroup, long bytes, long expiryNanos) {
        public Limits {
            if (clients < 1 || groupsPerClient < 1 || subscriptionsPerGroup < 1 || bytes < 1 || expiryNanos < 1) {
                throw new IllegalArgumentException("client limits must be positive");
            }
        }

        public static Limits of(BrokerLimits limits) {
            return new Limits(
                    limits.count(Limit.MAX_CLIENTS),
                    limits.count(Limit.MAX_GROUPS_PER_CLIENT),
                    limits.count(Limit.MAX_SUBSCRIPTIONS_PER_GROUP),
                    limits.get(Limit.MAX_REGISTERED_BYTES),
                    limits.get(Limit.CLIENT_EXPIRY));
        }
    }

    /// The result of a heartbeat.
    public sealed interface Registration {
        /// An accepted heartbeat, with the consumer groups that it changed. `complete` is false if the client
        /// omitted subscriptions that this node does not know.
        record Registered(SortedSet<String> changed, boolean complete) implements Registration {}

        record TooMany(String why) implements Registration {}
    }

    /// A client's registration on one connection, with the times of its first and latest heartbeat. Entries are
    /// numbered in registration order.
    public record Entry(long number, Client client, long firstHeartbeatNanos, long lastHeartbeatNanos) {
        Entry with(Client newClient) {
            return new Entry(number, newClient, firstHeartbeatNanos, lastHeartbeatNanos);
        }
    }

    private record IdKey(String clientId, long entryNumber) {}

    private final Supplier<Limits> limits;
    private final RegistrationMemory memory;
    private final Map<Connection, Entry> entries = new LinkedHashMap<>();
    /// An immutable version of `entries`, keyed by entry number, that serves as a snapshot for readers.
    private PersistentMap<Long, Entry> registered = PersistentMap.empty();
    private long count;
    private final SortedMap<IdKey, Connection> byId =
            new TreeMap<>(Comparator.comparing(IdKey::clientId).thenComparingLong(IdKey::entryNumber));
    private final TreeMap<String, Set<Connection>> consumers = new TreeMap<>();
    private final TreeMap<String, Set<Connection>> producers = new TreeMap<>();
    /// A cache of each group's subscriptions by topic. An entry is built on first use, and dropped when the group
    /// changes.
    private final Map<String, SortedMap<String, Subscription>> subscriptionCache = new HashMap<>();

    private BiConsumer<Connection, @Nullable Client> listener = (_, _) -> {};
    /// The estimated total size of all registrations.
    private long bytes;

    public ClientRegistry(Supplier<Limits> limits, RegistrationMemory memory) {
        this.memory = memory;
        this.limits = limits;
    }

    /// Sets the single listener for changed registrations; it receives null for a removed one.
    public void onChange(BiConsumer<Connection, @Nullable Client> newListener) {
        listener = newListener;
    }

    /// Registers or updates a client from its heartbeat. If `withoutSubscriptions` is set, the client has omitted
    /// its subscriptions because they are unchanged (RocketMQ: heartbeat V2).
    public Registration heartbeat(Connection connection, Client reported, boolean withoutSubscriptions, long nowNanos) {
        var excess = excess(connection, reported);
        if (excess.isPresent()) return excess.get();
        var before = client(connection);
        var client = withoutSubscriptions ? withKnownMemberships(before, reported) : reported;
        long grown = bytes + roughBytes(client) - roughBytes(before);
        if (grown > limits.get().bytes && grown > bytes)
            return new Registration.TooMany(
                    "registered clients would take " + grown + " bytes, max-registered-bytes is " + limits.get().bytes);
        var rejection = memory.rejection(before, client);
        if (rejection.isPresent()) return rejection.get();
        if (before != null && before.id().equals(client.id())) client = client.sharingIdAt(before.sharedPort());
        client = memory.retain(client);
        var changed = replace(connection, before, client);
        var known = entries.get(connection);
        var entry = known == null
                ? new Entry(count++, client, nowNanos, nowNanos)
                : new Entry(known.number, client, known.firstHeartbeatNanos, nowNanos);
        put(connection, entry);
        if (!client.memberships().isEmpty()) detectSharedId(connection, entry);
        return new Registration.Registered(
                changed, client.memberships().size() == reported.memberships().size());
    }

    /// Marks the connections of different processes that use one client id. A client has one connection to each
    /// port, and never returns to one that it has replaced. So a heartbeat on an older connection, well after a
    /// newer one has registered at the same port, comes from another process.
    private void detectSharedId(Connection older, Entry renewed) {
        int port = older.localPort();
        if (port == 0) return;
        var id = renewed.client.id();
        var newer = byId.subMap(new IdKey(id, renewed.number + 1), new IdKey(id, Long.MAX_VALUE));
        for (var other : List.copyOf(newer.values())) {
            long firstNanos = Objects.requireNonNull(entries.get(other)).firstHeartbeatNanos;
            if (other.localPort() != port || renewed.lastHeartbeatNanos - firstNanos < REPLACEMENT_NANOS) continue;
            markSharedId(older, port);
            markSharedId(other, port);
        }
    }

    private void markSharedId(Connection connection, int port) {
        var entry = Objects.requireNonNull(entries.get(connection));
        if (entry.client.sharedPort() == port) return;
        var marked = entry.client.sharingIdAt(port);
        put(connection, entry.with(marked));
        listener.accept(connection, marked);
    }

    /// Removes the registration of a closed connection.
    public SortedSet<String> closed(Connection connection) {
        var entry = entries.remove(connection);
        if (entry == null) return Collections.emptySortedSet();
        registered = registered.without(entry.number);
        byId.remove(new IdKey(entry.client.id(), entry.number));
        return replace(connection, entry.client, null);
    }

    private void put(Connection connection, Entry entry) {
        var before = entries.put(connection, entry);
        if (before != null) byId.remove(new IdKey(before.client.id(), before.number));
        byId.put(new IdKey(entry.client.id(), entry.number), connection);
        registered = registered.with(entry.number, entry);
    }

    /// Removes a client from a producer group, a consumer group, or both.
    public SortedSet<String> unregister(
            Connection connection, String clientId, @Nullable String producerGroup, @Nullable String consumerGroup) {
        var entry = entries.get(connection);
        if (entry == null || !entry.client.id().equals(clientId)) return Collections.emptySortedSet();
        var client = entry.client;
        if (producerGroup != null) client = client.withoutProducerGroup(producerGroup);
        if (consumerGroup != null) client = client.withoutMembership(consumerGroup);
        if (client.isIdle()) return closed(connection);
        client = memory.retain(client);
        put(connection, entry.with(client));
        return replace(connection, entry.client, client);
    }

    /// Removes clients without a recent heartbeat.
    public SortedSet<String> expire(long nowNanos) {
        var silent = new ArrayList<Connection>();
        entries.forEach((connection, entry) -> {
            if (nowNanos - entry.lastHeartbeatNanos >= limits.get().expiryNanos) silent.add(connection);
        });
        var changed = new TreeSet<String>();
        for (var connection : silent) changed.addAll(closed(connection));
        return changed;
    }

    /// Returns the time until the next client expires, assuming that it sends no heartbeat.
    public long untilExpiryNanos(long nowNanos) {
        long silent = entries.values().stream()
                .mapToLong(entry -> nowNanos - entry.lastHeartbeatNanos)
                .max()
                .orElse(0);
        return limits.get().expiryNanos - silent;
    }

    /// Returns the connections of a consumer group, in registration order.
    public List<Connection> consumersOf(String group) {
        return List.copyOf(consumers.getOrDefault(group, Set.of()));
    }

    /// Returns the connections of a producer group, in registration order.
    public List<Connection> producersOf(String group) {
        return List.copyOf(producers.getOrDefault(group, Set.of()));
    }

    /// Returns the producer groups that have a member on this node.
    public SortedSet<String> producerGroups() {
        return Collections.unmodifiableSortedSet(producers.navigableKeySet());
    }

    /// Returns an immutable, thread-safe snapshot of all registered clients, in registration order, without
    /// copying.
    public Collection<Entry> registered() {
        return registered.values();
    }

    /// Returns all registered connections, in registration order.
    public Set<Connection> connections() {
        return Collections.unmodifiableSet(entries.keySet());
    }

    /// Returns the connections of the clients with this id, in registration order.
    public List<Connection> connectionsOf(String clientId) {
        return List.copyOf(byId.subMap(new IdKey(clientId, 0), new IdKey(clientId, Long.MAX_VALUE))
                .values());
    }

    public @Nullable Client client(Connection connection) {
        var entry = entries.get(connection);
        return entry == null ? null : entry.client;
    }

    /// Returns the time since the client's latest heartbeat, or `Long.MAX_VALUE` if it is not registered.
    public long silentNanos(Connection connection, long nowNanos) {
        var entry = entries.get(connection);
        return entry == null ? Long.MAX_VALUE : nowNanos - entry.lastHeartbeatNanos;
    }

    /// Returns the registration of the group's earliest member, or null if the group has none.
    public @Nullable ConsumerRegistration firstMembership(String group) {
        for (var connection : consumers.getOrDefault(group, Set.of())) return membership(connection, group);
        return null;
    }

    /// Returns the group's subscriptions by topic. Where members differ, the newest subscription wins.
    public SortedMap<String, Subscription> subscriptions(String group) {
        var connections = consumers.get(group);
        if (connections == null) return Collections.emptySortedMap();
        return subscriptionCache.computeIfAbsent(group, _ -> merged(group, connections));
    }

    private SortedMap<String, Subscription> merged(String group, Set<Connection> connections) {
        var byTopic = new TreeMap<String, Subscription>();
        for (var connection : connections) {
            for (var subscription : membership(connection, group).subscriptions()) {
                byTopic.merge(
                        subscription.topic(),
                        subscription,
                        (one, other) -> other.version() > one.version() ? other : one);
            }
        }
        return byTopic;
    }

    private ConsumerRegistration membership(Connection connection, String group) {
        var client = client(connection);
        var membership = client == null ? null : client.memberships().get(group);
        if (membership == null)
            throw new AssertionError(connection.remote() + " is linked to " + group + " without a membership");
        return membership;
    }

    private Optional<Registration.TooMany> excess(Connection connection, Client client) {
        if (!entries.containsKey(connection) && entries.size() >= limits.get().clients) {
            return tooMany("this node has reached max-clients = " + limits.get().clients + " registered clients");
        }
        int groups = client.memberships().size() + client.producerGroups().size();
        if (groups > limits.get().groupsPerClient) {
            return tooMany(
                    groups + " groups in one heartbeat, max-groups-per-client is " + limits.get().groupsPerClient);
        }
        for (var membership : client.memberships().values()) {
            int subscriptions = membership.subscriptions().size();
            if (subscriptions > limits.get().subscriptionsPerGroup) {
                return tooMany(subscriptions + " subscriptions in group " + membership.group()
                        + ", max-subscriptions-per-group is " + limits.get().subscriptionsPerGroup);
            }
            for (var subscription : membership.subscriptions()) {
                // A tag can have two hashes: the client's and the broker's.
                int named = subscription.tags().size();
                int tags = Math.max(named, subscription.tagHashes().size() - named);
                if (tags > MAX_TAGS) {
                    return tooMany(tags + " tags in one subscription of group " + membership.group()
                            + ", the maximum is " + MAX_TAGS);
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<Registration.TooMany> tooMany(String why) {
        return Optional.of(new Registration.TooMany(why));
    }

    /// Fills in omitted subscriptions from the previous registration. Groups that were not registered before are
    /// dropped; the client will be asked for a full heartbeat.
    private static Client withKnownMemberships(@Nullable Client before, Client reported) {
        var known = new TreeMap<String, ConsumerRegistration>();
        if (before != null) {
            before.memberships().forEach((group, membership) -> {
                if (reported.memberships().containsKey(group)) known.put(group, membership);
            });
        }
        return reported.withMemberships(known);
    }

    /// Updates the group indexes, and returns the consumer groups that changed. The connection keeps its position
    /// in the groups that it stays in.
    private SortedSet<String> replace(Connection connection, @Nullable Client before, @Nullable Client after) {
        var old = memberships(before);
        var now = memberships(after);
        replace(consumers, connection, old.keySet(), now.keySet());
        replace(
                producers,
                connection,
                before == null ? Set.of() : before.producerGroups(),
                after == null ? Set.of() : after.producerGroups());
        var changed = new TreeSet<>(old.keySet());
        changed.addAll(now.keySet());
        changed.removeIf(group -> {
            var membership = old.get(group);
            return membership != null && membership.equals(now.get(group));
        });
        changed.forEach(subscriptionCache::remove);
        bytes += roughBytes(after) - roughBytes(before);
        memory.release(before);
        boolean isGone = after == null || after.isIdle();
        if (!Objects.equals(before, after)) listener.accept(connection, isGone ? null : after);
        return changed;
    }

    private static long roughBytes(@Nullable Client client) {
        return client == null ? 0 : client.roughBytes();
    }

    private static SortedMap<String, ConsumerRegistration> memberships(@Nullable Client client) {
        return client == null ? Collections.emptySortedMap() : client.memberships();
    }

    private static void replace(
            Map<String, Set<Connection>> index, Connection connection, Set<String> before, Set<String> after) {
        for (var group : after) {
            index.computeIfAbsent(group, _ -> new LinkedHashSet<>()).add(connection);
        }
        for (var group : before) {
            if (after.contains(group)) continue;
            var connections = index.getOrDefault(group, Set.of());
            assert connections.contains(connection) : connection.remote() + " is not linked to " + group;
            connections.remove(connection);
            if (connections.isEmpty()) index.remove(group);
        }
    }
}
