// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.access.Denial;
import io.trijet.dispatch.access.Signer;
import io.trijet.dispatch.client.Client;
import io.trijet.dispatch.client.ClientLocation;
import io.trijet.dispatch.client.ClusterClients;
import io.trijet.dispatch.client.SessionConnection;
import io.trijet.protocol.Push;
import io.trijet.protocol.PushToClient;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.RequestHandlers;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Delivers a push to a client by its id, in either protocol, on whichever node the client is connected.
///
/// Owned by the first shard's lane, which every node has. A push takes at most one hop and is never repeated. The node
/// that sends it and the node that delivers it both apply `PushPermissions`.
public final class ClientRelay implements Feature {
    private static final long TIMEOUT_NANOS = 3_000_000_000L;
    /// The timeout for requests that make a consumer run its listener or collect stack traces.
    private static final long SLOW_TIMEOUT_NANOS = 10_000_000_000L;

    /// Selects the connection that receives a push, if the client has several.
    enum Via {
        /// Prefers a connection to this node.
        NEAREST,
        /// Picks a random connection, because an earlier push may have gone to a dead one that has not expired
        /// yet.
        ANY,
        /// Uses only a connection to this node, because another node has forwarded the push.
        LOCAL
    }

    private final ShardContext context;
    private final ClusterClients clients;
    private final ClientPushes pushes;
    private final SessionPushes sessions;
    private final PeerPushes peers;

    public ClientRelay(
            ShardContext context,
            ClusterClients clients,
            ClientPushes pushes,
            SessionPushes sessions,
            PeerPushes peers) {
        this.context = context;
        this.clients = clients;
        this.pushes = pushes;
        this.sessions = sessions;
        this.peers = peers;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.onResponse(pushes::handleResponse);
        handlers.on(
                PushToClient.class, (call, exchange) -> send(call, Via.LOCAL, exchange.resumingWith(exchange::answer)));
    }

    /// Returns the group's registered consumers that may receive pushes about the group.
    List<ClientLocation> consumersOf(String group) {
        var registered = clients.locateConsumers(group).toList();
        return pushes.permissions().candidates(registered, ClientLocation::client, PushPermissions.toJoin(group));
    }

    /// Sends a push and calls `then` once, on the lane, with the client's response or an error. A one-way push
    /// succeeds as soon as it is sent. The push's bytes are needed only during this call, and the response's are
    /// valid only during `then`.
    void send(PushToClient call, Via via, Consumer<Response> then) {
        var registered = locate(call)
                .filter(each -> each.client().id().equals(call.clientId()))
                .filter(each -> via != Via.LOCAL || each instanceof ClientLocation.Local)
                .toList();
        var needed = PushPermissions.toReceive(call);
        var candidates = pushes.permissions().candidates(registered, ClientLocation::client, needed);

        if (registered.isEmpty()) fail(call, notConnected(call), then);
        else if (candidates.isEmpty()) fail(call, denied(registered.getFirst().client(), needed), then);
        else if (isAmbiguousReply(call, candidates)) fail(call, ambiguous(call), then);
        else
            switch (choose(candidates, via)) {
                case ClientLocation.Local local -> deliver(call, local, needed, then);
                case ClientLocation.Remote remote -> peers.send(call, remote.node(), then);
            }
    }

    private Stream<ClientLocation> locate(PushToClient call) {
        return switch (call.push().code()) {
            case RequestCode.CHECK_TRANSACTION_STATE -> clients.locateProducers(call.group());
            case RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT -> clients.locate(call.clientId());
            // A push to every member would take quadratic time if each one scanned the group.
            default ->
                clients.locate(call.clientId())
                        .filter(each -> each.client().memberships().containsKey(call.group()));
        };
    }

    private ClientLocation choose(List<ClientLocation> candidates, Via via) {
        return via == Via.NEAREST
                ? candidates.getFirst()
                : candidates.get(
                        Math.floorMod(context.environment().randomness().nextLong(), candidates.size()));
    }

    /// Returns true if the push is a request/reply response for a client id that several users have registered. It
    /// is then not delivered, since it could reach the wrong user: clients choose their own ids, and receiving a
    /// reply needs no permission.
    private static boolean isAmbiguousReply(PushToClient call, List<ClientLocation> candidates) {
        var users = candidates.stream().flatMap(each -> each.client().signer().map(Signer::user).stream());
        return call.push().code() == RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT
                && users.distinct().count() > 1;
    }

    private void deliver(
            PushToClient call, ClientLocation.Local local, List<RequiredAccess> needed, Consumer<Response> then) {
        var permitted = pushes.permitted(List.of(local.connection()), needed);
        if (permitted.isEmpty()) fail(call, denied(local.client(), needed), then);
        else if (local.connection() instanceof SessionConnection session)
            sessions.send(session, permitted.getFirst().client(), call, then);
        else push(permitted.getFirst(), call.push(), then);
    }

    private void push(ClientPushes.Recipient recipient, Push push, Consumer<Response> then) {
        if (push.isOneWay()) {
            pushes.sendOneWay(recipient, push);
            then.accept(Response.ok());
        } else if (!pushes.request(
                recipient, push, timeoutNanos(push), answer -> then.accept(answer.orElse(ClientPushes.LATE)))) {
            then.accept(ClientPushes.BUSY);
        }
    }

    private static long timeoutNanos(Push push) {
        return switch (push.code()) {
            case RequestCode.CONSUME_MESSAGE_DIRECTLY, RequestCode.GET_CONSUMER_RUNNING_INFO -> SLOW_TIMEOUT_NANOS;
            default -> TIMEOUT_NANOS;
        };
    }

    private void fail(PushToClient call, Response why, Consumer<Response> then) {
        if (call.push().code() == RequestCode.CHECK_TRANSACTION_STATE)
            context.meter().add(BrokerMetric.TRANSACTION_CHECKS_UNHEARD, 1);
        then.accept(why);
    }

    private static Response notConnected(PushToClient call) {
        var ofGroup = call.group().isEmpty() ? "" : " of group " + call.group();
        return Response.reject(
                ResponseCode.SYSTEM_ERROR, "the client '" + call.clientId() + "'" + ofGroup + " is not connected");
    }

    private Response denied(Client client, List<RequiredAccess> needed) {
        return Response.reject(
                ResponseCode.NO_PERMISSION,
                "the client '" + client.id() + "' may not receive this: "
                        + pushes.permissions()
                                .rejection(client, needed)
                                .map(Denial::message)
                                .orElse("try again"));
    }

    private static Response ambiguous(PushToClient call) {
        return Response.reject(
                ResponseCode.NO_PERMISSION,
                "several users have a client '" + call.clientId() + "': give each client its own instanceName");
    }
}
