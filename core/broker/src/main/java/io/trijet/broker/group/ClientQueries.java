// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.client.Client;
import io.trijet.dispatch.client.ClientRegistry;
import io.trijet.dispatch.client.ClusterClients;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ClientConnection;
import io.trijet.protocol.body.ConsumerConnections;
import io.trijet.protocol.body.GroupMembers;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.ProducerConnections;
import io.trijet.protocol.body.ProducerTable;
import io.trijet.protocol.json.Json;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.BoundedResponses;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Handles queries for the members of consumer groups and for producers, on whichever node they registered.
///
/// Owned by the first shard's lane.
public final class ClientQueries implements Feature {
    /// A member list that contains no real client.
    private static final List<String> NOBODY = List.of("trijet-rebalance");

    private final ClientRegistry registry;
    private final ClusterClients known;
    private final Clock clock;
    private final RegistrationBarrier peers;
    private final BoundedResponses responses;
    private final StalledConsumers stalled;

    public ClientQueries(
            Clock clock,
            ClientRegistry registry,
            ClusterClients known,
            RegistrationBarrier peers,
            BoundedResponses responses,
            StalledConsumers stalled) {
        this.stalled = stalled;
        this.registry = registry;
        this.known = known;
        this.clock = clock;
        this.peers = peers;
        this.responses = responses;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                ConsumerRequest.ConsumerIds.class,
                (request, exchange) -> peers.whenKnown(exchange, () -> ids(request, exchange)));
        handlers.on(AdminRequest.ConsumerConnectionsOf.class, this::consumers);
        handlers.on(
                ConsoleRequest.MembersOfGroup.class,
                (request, exchange) -> peers.whenKnown(exchange, () -> members(request.group(), exchange)));
        handlers.on(AdminRequest.ProducerConnectionsOf.class, this::producers);
        handlers.on(AdminRequest.AllProducers.class, (request, exchange) -> allProducers(exchange));
    }

    /// Responds with the client ids of a group's members. An unknown group is an error, because an empty list would
    /// make every member release its queues.
    private void ids(ConsumerRequest.ConsumerIds request, Exchange exchange) {
        var ids = stalled.omits(exchange.connection(), request.group()) ? NOBODY : known.idsOf(request.group());
        if (ids.isEmpty()) {
            exchange.reject(ResponseCode.SYSTEM_ERROR, "no consumer of group " + request.group() + " is connected");
        } else {
            exchange.answer(Response.ok(NameList.consumerIds(List.copyOf(ids)).encode()));
        }
    }

    private void consumers(AdminRequest.ConsumerConnectionsOf request, Exchange exchange) {
        var membership = known.firstMembership(request.group());
        if (membership == null) {
            exchange.reject(
                    ResponseCode.CONSUMER_NOT_ONLINE, "no consumer of group " + request.group() + " is connected");
            return;
        }
        var body = new ConsumerConnections(
                connections(known.processesOf(request.group())),
                membership.type(),
                membership.model(),
                membership.from(),
                List.copyOf(known.subscriptions(request.group()).values()));
        exchange.answer(responses.encode(body.toJson(), "query one consumer at a time"));
    }

    private void members(String group, Exchange exchange) {
        var sharing = known.sharedIdsOf(group).values().stream()
                .flatMap(List::stream)
                .map(ClientQueries::connectionOf)
                .collect(Collectors.toSet());
        var members = known.connectionsOf(group).stream()
                .map(client -> new GroupMembers.Member(
                        connectionOf(client),
                        Objects.requireNonNull(client.memberships().get(group)),
                        sharing.contains(connectionOf(client))))
                .toList();
        exchange.answer(responses.encode(
                new GroupMembers(members).toJson(),
                Json.MAX_BYTES,
                "the list of clients exceeds " + Json.MAX_BYTES + " bytes: use mqadmin consumerConnection"));
    }

    private void producers(AdminRequest.ProducerConnectionsOf request, Exchange exchange) {
        var found = known.producersOf(request.producerGroup());
        if (found.isEmpty()) {
            exchange.reject(
                    ResponseCode.SYSTEM_ERROR, "no producer of group " + request.producerGroup() + " is connected");
        } else {
            exchange.answer(responses.encode(
                    new ProducerConnections(connections(found)).toJson(), "raise it on nodes and tools"));
        }
    }

    private void allProducers(Exchange exchange) {
        long now = clock.nanos();
        long wallMillis = clock.wallMillis();
        var table = new TreeMap<String, List<ProducerTable.Producer>>();
        for (var group : registry.producerGroups()) {
            var members = new ArrayList<ProducerTable.Producer>();
            for (var connection : registry.producersOf(group)) {
                var known = connectionOf(connection);
                long lastHeartbeatMillis = wallMillis - registry.silentNanos(connection, now) / 1_000_000;
                members.add(new ProducerTable.Producer(
                        known.clientId(),
                        connection.remote().host(),
                        known.language(),
                        known.version(),
                        lastHeartbeatMillis));
            }
            table.put(group, members);
        }
        exchange.answer(responses.encode(new ProducerTable(table).toJson(), "query one producer group at a time"));
    }

    private static List<ClientConnection> connections(Collection<Client> found) {
        var list = new ArrayList<ClientConnection>();
        for (var client : found) list.add(connectionOf(client));
        return list;
    }

    private ClientConnection connectionOf(Connection connection) {
        var client = registry.client(connection);
        if (client == null) throw new AssertionError(connection.remote() + " is listed without a registration");
        return connectionOf(client);
    }

    private static ClientConnection connectionOf(Client client) {
        return new ClientConnection(client.id(), client.address().toString(), client.language(), client.version());
    }
}
