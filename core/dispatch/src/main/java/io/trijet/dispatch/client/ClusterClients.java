// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.environment.Connection;
import io.trijet.environment.NodeId;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Subscription;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// All clients registered in the cluster: here, and on other nodes as far as they reported them. A client that
/// is connected to several nodes counts once, as registered here.
///
/// Owned by the first shard's lane.
public final class ClusterClients {
    private final ClientRegistry registry;
    private final RemoteClients remote;

    public ClusterClients(ClientRegistry registry, RemoteClients remote) {
        this.registry = registry;
        this.remote = remote;
    }

    /// Returns the client ids of the consumer group's members.
    public SortedSet<String> idsOf(String group) {
        var ids = new TreeSet<String>();
        for (var client : consumersOf(group)) ids.add(client.id());
        return ids;
    }

    /// Returns the members of a consumer group, one per client id.
    public Collection<Client> consumersOf(String group) {
        var byId = new LinkedHashMap<String, Client>();
        for (var connection : registry.consumersOf(group)) add(byId, registry.client(connection));
        for (var client : remote.consumersOf(group)) add(byId, client);
        return byId.values();
    }

    /// Returns the members of a consumer group, one per process as far as that is known.
    public List<Client> processesOf(String group) {
        var shared = sharedIdsOf(group);
        return consumersOf(group).stream()
                .flatMap(client -> shared.getOrDefault(client.id(), List.of(client)).stream())
                .toList();
    }

    /// Returns the client ids that several processes of a consumer group use, each with one connection per process.
    /// Those are the connections to one port of one node: the port at which most of them were found.
    public Map<String, List<Client>> sharedIdsOf(String group) {
        record Port(String clientId, Optional<NodeId> node, int number) {}
        var byPort = new LinkedHashMap<Port, List<Client>>();
        for (var location : locateConsumers(group).toList()) {
            var client = location.client();
            if (client.sharedPort() == 0) continue;
            var node = location instanceof ClientLocation.Remote other
                    ? Optional.of(other.node())
                    : Optional.<NodeId>empty();
            byPort.computeIfAbsent(new Port(client.id(), node, client.sharedPort()), _ -> new ArrayList<>())
                    .add(client);
        }
        var byId = new TreeMap<String, List<Client>>();
        byPort.forEach((port, clients) -> {
            if (clients.size() > 1)
                byId.merge(port.clientId, clients, (one, other) -> other.size() > one.size() ? other : one);
        });
        return byId;
    }

    /// Returns the members of a consumer group, one per connection.
    public List<Client> connectionsOf(String group) {
        var here = registry.consumersOf(group).stream().map(registry::client).filter(Objects::nonNull);
        return Stream.concat(here, remote.consumersOf(group).stream()).toList();
    }

    /// Returns the members of a producer group, one per client id.
    public Collection<Client> producersOf(String group) {
        var byId = new LinkedHashMap<String, Client>();
        for (var connection : registry.producersOf(group)) add(byId, registry.client(connection));
        for (var client : remote.producersOf(group)) add(byId, client);
        return byId.values();
    }

    /// Returns the producer groups that have a member.
    public Set<String> producerGroups() {
        var groups = new TreeSet<>(registry.producerGroups());
        groups.addAll(remote.producerGroups());
        return groups;
    }

    /// Returns every registration of a producer group's members, local ones first.
    public Stream<ClientLocation> locateProducers(String group) {
        return Stream.concat(local(registry.producersOf(group)), remote.locateProducers(group));
    }

    /// Returns every registration of a consumer group's members, local ones first.
    public Stream<ClientLocation> locateConsumers(String group) {
        return Stream.concat(local(registry.consumersOf(group)), remote.locateConsumers(group));
    }

    /// Returns every registration with this client id, local ones first.
    public Stream<ClientLocation> locate(String clientId) {
        return Stream.concat(local(registry.connectionsOf(clientId)), remote.locate(clientId));
    }

    private Stream<ClientLocation> local(List<Connection> connections) {
        return connections.stream()
                .map(each -> new ClientLocation.Local(Objects.requireNonNull(registry.client(each)), each));
    }

    /// Returns one member's registration as representative of the group, or null if the group has no members.
    @Nullable
    public ConsumerRegistration firstMembership(String group) {
        var here = registry.firstMembership(group);
        if (here != null) return here;
        for (var client : remote.consumersOf(group)) return client.memberships().get(group);
        return null;
    }

    /// Returns the group's subscriptions by topic. Where members differ, the newest subscription wins.
    public SortedMap<String, Subscription> subscriptions(String group) {
        var byTopic = new TreeMap<>(registry.subscriptions(group));
        for (var client : remote.consumersOf(group)) {
            var membership = client.memberships().get(group);
            var wanted = membership == null ? List.<Subscription>of() : membership.subscriptions();
            for (var subscription : wanted) byTopic.merge(subscription.topic(), subscription, ClusterClients::newer);
        }
        return byTopic;
    }

    private static Subscription newer(Subscription one, Subscription other) {
        return other.version() > one.version() ? other : one;
    }

    private static void add(Map<String, Client> byId, @Nullable Client client) {
        if (client != null) byId.putIfAbsent(client.id(), client);
    }
}
