// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.feature.Feature;
import io.trijet.broker.group.ClientPushes.Recipient;
import io.trijet.environment.Connection;
import io.trijet.environment.NodeId;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Push;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.client.RemoteClients;
import io.trijet.shard.client.SessionConnection;
import io.trijet.shard.forward.Forwarder;
import io.trijet.shard.message.MessageFinder.Found;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.InternalConnection;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.route.RequestRouter;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Relays a tool's request to one consumer, on whichever node it is connected: for its status, or to consume a message.
///
/// Owned by the first shard's lane. A request takes at most one hop and is never repeated.
public final class ConsumerRelay implements Feature {
    private static final long TIMEOUT_NANOS = 10_000_000_000L;

    /// What it takes to reach a consumer that is connected to another node.
    public record OtherNodes(RemoteClients clients, Forwarder forwarder, FeatureLevel level) {}

    private final ShardContext context;
    private final RequestRouter router;
    private final ClientPushes pushes;
    private final SessionQueries sessions;
    private final OtherNodes others;

    public ConsumerRelay(
            ShardContext context,
            RequestRouter router,
            ClientPushes pushes,
            SessionQueries sessions,
            OtherNodes others) {
        this.context = context;
        this.router = router;
        this.pushes = pushes;
        this.sessions = sessions;
        this.others = others;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.ConsumerRunningInfo.class, this::runningInfo);
        handlers.on(AdminRequest.ConsumeDirectly.class, this::consumeDirectly);
    }

    private void runningInfo(AdminRequest.ConsumerRunningInfo request, Exchange exchange) {
        var arrived = exchange.request();
        var registered = connections(request.group(), request.clientId());
        if (registered.isEmpty()) {
            askElsewhere(request.group(), request.clientId(), arrived, exchange);
            return;
        }
        recipient(registered, PushPermissions.toJoin(request.group()), exchange).ifPresent(consumer -> {
            if (consumer.connection() instanceof SessionConnection session)
                sessions.runningInfo(session, request, exchange);
            else relay(consumer, Push.relay(arrived.command(), arrived.fields(), Response.NO_BODY), exchange);
        });
    }

    /// The node that is asked finds the message and checks the permission for it. If it forwards the request, the
    /// message is its body, because the consumer's node may have no replica of that shard.
    private void consumeDirectly(AdminRequest.ConsumeDirectly request, Exchange exchange) {
        var arrived = exchange.request();
        if (arrived.isForwarded()) consume(request, arrived.own().body(), exchange);
        else if (request.physicalOffset() < 0)
            exchange.reject(
                    ResponseCode.SYSTEM_ERROR,
                    "message not found: " + request.messageId().orElse(""));
        else
            router.find(
                    request,
                    arrived,
                    context.lane(),
                    found -> exchange.guard(() -> {
                        switch (found) {
                            case Found.Rejected(var answer) -> exchange.answer(answer);
                            case Found.Message(var bytes) -> consume(request, bytes, exchange);
                        }
                    }));
    }

    private void consume(AdminRequest.ConsumeDirectly request, MemorySegment message, Exchange exchange) {
        var clientId = request.clientId().orElse("");
        var registered = connections(request.group(), clientId);
        if (registered.isEmpty()) {
            askElsewhere(request.group(), clientId, exchange.request().withBody(message), exchange);
            return;
        }
        recipient(registered, PushPermissions.toConsume(request.group(), message), exchange)
                .ifPresent(consumer -> {
                    if (consumer.connection() instanceof SessionConnection session)
                        sessions.consume(session, message, exchange);
                    else relay(consumer, withMessage(exchange.request(), message), exchange);
                });
    }

    private Optional<Recipient> recipient(List<Connection> registered, List<RequiredAccess> needed, Exchange exchange) {
        return pushes.permittedOrReject(registered, needed, exchange).stream().findFirst();
    }

    /// With the broker name that the message is of.
    private Push withMessage(ArrivedRequest request, MemorySegment message) {
        int shard = MessageWriter.shardNumber(MessageCodec.physicalOffset(message, 0));
        var fields = Fields.builder();
        request.fields().forEach(fields::add);
        fields.add("brokerName", context.config().shards().get(shard));
        return Push.relay(request.command(), fields.build(), message);
    }

    private void relay(Recipient consumer, Push push, Exchange exchange) {
        if (!pushes.ask(consumer, push, TIMEOUT_NANOS, answer -> exchange.answer(answer.orElse(ClientPushes.LATE))))
            exchange.answer(ClientPushes.BUSY);
    }

    /// A version 5 consumer, or one behind a load balancer, need not be connected to the node that the tool asks.
    private void askElsewhere(String group, String clientId, ArrivedRequest request, Exchange exchange) {
        var node = others.clients.nodeOfConsumer(group, clientId);
        var tooEarly = others.level.rejection(FeatureLevel.SESSIONS, "requests to a consumer on another node");
        if (node.isEmpty() || request.isForwarded())
            exchange.reject(
                    ResponseCode.SYSTEM_ERROR,
                    "the consumer '" + clientId + "' of group " + group + " is not connected");
        else if (tooEarly.isPresent()) exchange.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, tooEarly.get());
        else forward(request, node.get(), exchange);
    }

    private void forward(ArrivedRequest request, NodeId node, Exchange exchange) {
        var silence = Response.reject(
                ResponseCode.CONSUME_MSG_TIMEOUT,
                "the consumer, or its node " + node
                        + ", did not respond in time; the request may still be carried out");
        var catcher = new InternalConnection(
                request.remote(),
                context.config().settings().protocol(),
                answer -> context.lane()
                        .post(() -> exchange.answer(answer.map(Response::of).orElse(silence))));
        others.forwarder.ask(request.askedBy(catcher), context.number(), node);
    }

    private List<Connection> connections(String group, String clientId) {
        var registry = sessions.registry();
        return registry.consumersOf(group).stream()
                .filter(each ->
                        Objects.requireNonNull(registry.client(each)).id().equals(clientId))
                .toList();
    }
}
