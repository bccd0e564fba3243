// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.environment.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Clients registered on other nodes, by node and by the name of their connection there.
///
/// Owned by the first shard's lane. Mutating methods return the consumer groups that changed.
public final class RemoteClients {
    private static final Comparator<Place> BY_ID =
            Comparator.comparing(Place::clientId).thenComparing(Place::node).thenComparing(Place::connection);

    private record Place(String clientId, NodeId node, String connection) {
        /// Returns a key that sorts before all keys with this client id.
        static Place before(String clientId) {
            return new Place(clientId, new NodeId(""), "");
        }
    }

    private final Map<NodeId, Map<String, Client>> byNode = new HashMap<>();
    private final Map<String, Map<Place, Client>> consumers = new TreeMap<>();
    private final Map<String, Map<Place, Client>> producers = new TreeMap<>();

    /// The registrations, sorted by client id. The map has the same shape as the one for local clients in
    /// `ClientRegistry`, so that one memory estimate fits both.
    private final SortedMap<Place, Client> byId = new TreeMap<>(BY_ID);

    private final RegistrationMemory memory;

    public RemoteClients(RegistrationMemory memory) {
        this.memory = memory;
    }

    /// Adds or replaces the registration of a connection on another node, or removes it if `reported` is null.
    public SortedSet<String> put(NodeId node, String connection, @Nullable Client reported) {
        var ofNode = byNode.computeIfAbsent(node, _ -> new LinkedHashMap<>());
        var before = ofNode.get(connection);
        var changed = new TreeSet<String>();
        if (Objects.equals(reported, before)) return changed;
        var client = reported == null ? null : memory.retain(reported);
        memory.release(before);
        if (client == null) ofNode.remove(connection);
        else ofNode.put(connection, client);
        if (before != null) unlink(new Place(before.id(), node, connection), before, changed);
        if (client != null) link(new Place(client.id(), node, connection), client, changed);
        return changed;
    }

    /// Replaces all registrations of a node with `clients`.
    public SortedSet<String> replace(NodeId node, Map<String, Client> clients) {
        var changed = new TreeSet<String>();
        for (var connection : List.copyOf(byNode.getOrDefault(node, Map.of()).keySet())) {
            if (!clients.containsKey(connection)) changed.addAll(put(node, connection, null));
        }
        clients.forEach((connection, client) -> changed.addAll(put(node, connection, client)));
        return changed;
    }

    Collection<Client> consumersOf(String group) {
        return new ArrayList<>(consumers.getOrDefault(group, Map.of()).values());
    }

    Collection<Client> producersOf(String group) {
        return new ArrayList<>(producers.getOrDefault(group, Map.of()).values());
    }

    /// Returns the producer groups that have a member on another node.
    Set<String> producerGroups() {
        return Collections.unmodifiableSet(producers.keySet());
    }

    Stream<ClientLocation> locateProducers(String group) {
        return locations(producers.getOrDefault(group, Map.of()));
    }

    Stream<ClientLocation> locateConsumers(String group) {
        return locations(consumers.getOrDefault(group, Map.of()));
    }

    Stream<ClientLocation> locate(String clientId) {
        return locations(byId.subMap(Place.before(clientId), Place.before(clientId + Character.MIN_VALUE)));
    }

    private static Stream<ClientLocation> locations(Map<Place, Client> clients) {
        return clients.entrySet().stream()
                .map(each ->
                        new ClientLocation.Remote(each.getValue(), each.getKey().node()));
    }

    private void link(Place place, Client client, SortedSet<String> changed) {
        byId.put(place, client);
        for (var group : client.memberships().keySet()) {
            consumers.computeIfAbsent(group, _ -> new LinkedHashMap<>()).put(place, client);
            changed.add(group);
        }
        for (var group : client.producerGroups()) {
            producers.computeIfAbsent(group, _ -> new LinkedHashMap<>()).put(place, client);
        }
    }

    private void unlink(Place place, Client client, SortedSet<String> changed) {
        byId.remove(place);
        for (var group : client.memberships().keySet()) {
            unlink(consumers, group, place);
            changed.add(group);
        }
        for (var group : client.producerGroups()) unlink(producers, group, place);
    }

    private static void unlink(Map<String, Map<Place, Client>> index, String group, Place place) {
        var places = index.get(group);
        if (places == null) return;
        places.remove(place);
        if (places.isEmpty()) index.remove(group);
    }
}
