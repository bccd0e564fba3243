// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.feature.Feature;
import io.trijet.broker.group.ClientPushes.Recipient;
import io.trijet.environment.Clock;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Push;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumerStatus;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.WireHost;
import io.trijet.shard.ShardContext;
import io.trijet.shard.access.Signer;
import io.trijet.shard.client.ClientRegistry;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Relays requests to connected clients, and their responses back: the progress of a group's consumers, and the replies
/// of request/reply messages.
///
/// Owned by the shard's lane. A reply is sent to its client and not stored.
public final class RelayedRequests implements Feature {
    private static final long CLIENT_NANOS = 3_000_000_000L;

    private final ClientRegistry registry;
    private final ClientPushes pushes;
    private final Clock clock;
    private final WireHost storeHost;

    public RelayedRequests(ShardContext context, ClientRegistry registry, ClientPushes pushes) {
        this.registry = registry;
        this.pushes = pushes;
        clock = context.clock();
        storeHost = WireHost.of(context.storeHost());
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.onResponse(pushes::answered);
        handlers.on(AdminRequest.ConsumerStatusOf.class, this::status);
        handlers.on(Request.SendReply.class, this::reply);
    }

    /// Asks every consumer of the group; those that do not answer in time are left out.
    private void status(AdminRequest.ConsumerStatusOf request, Exchange exchange) {
        var consumers =
                pushes
                        .permitted(registry.consumersOf(request.group()), PushPermissions.toJoin(request.group()))
                        .stream()
                        .filter(consumer -> request.clientAddress().isEmpty()
                                || isCalled(consumer, request.clientAddress().get()))
                        .toList();
        if (consumers.isEmpty()) {
            exchange.reject(
                    ResponseCode.CONSUMER_NOT_ONLINE, "no consumer of group " + request.group() + " is connected");
            return;
        }
        var gathering = new Gathering(consumers.size(), exchange);
        for (var consumer : consumers) {
            var id = consumer.client().id();
            boolean asked = pushes.ask(
                    consumer,
                    Push.askConsumerStatus(request.topic(), request.group()),
                    CLIENT_NANOS,
                    answer -> gathering.heard(id, answer));
            if (!asked) gathering.heard(id, Optional.empty());
        }
    }

    /// RocketMQ's tools put the client's id into the field of its address.
    private static boolean isCalled(Recipient consumer, String idOrAddress) {
        return consumer.client().id().equals(idOrAddress)
                || consumer.connection().remote().toString().equals(idOrAddress);
    }

    /// Answers of several clients to one request, collected until all have come.
    private static final class Gathering {
        private final SortedMap<String, SortedMap<MessageQueue, Long>> known = new TreeMap<>();
        private final Exchange exchange;
        private int missing;

        Gathering(int missing, Exchange exchange) {
            this.missing = missing;
            this.exchange = exchange;
        }

        void heard(String client, Optional<Response> answer) {
            try {
                if (answer.isPresent() && answer.get().code() == ResponseCode.SUCCESS) {
                    known.put(
                            client,
                            ConsumerStatus.readOne(Json.read(answer.get().body())));
                }
            } catch (MalformedJsonException _) {
                // As if it had not answered.
            }
            if (--missing == 0) exchange.answer(Response.ok(new ConsumerStatus(known).encode()));
        }
    }

    /// The second half of a request/reply pair: it goes to the client that asked, by its id. Clients choose their
    /// own ids, so nobody gets the reply while several users claim that id.
    private void reply(Request.SendReply request, Exchange exchange) {
        var message = request.message();
        var clientId = message.properties().get(PropertyNames.REPLY_TO_CLIENT).orElse("");
        var registered = registry.connectionsOf(clientId);
        if (registered.isEmpty()) {
            exchange.reject(ResponseCode.SYSTEM_ERROR, "the requesting client '" + clientId + "' is not connected");
            return;
        }
        var permitted = pushes.permittedOrReject(registered, PushPermissions.toGetReply(), exchange);
        long userCount = permitted.stream()
                .map(each -> each.client().signer().map(Signer::user))
                .distinct()
                .count();
        if (userCount > 1)
            exchange.reject(
                    ResponseCode.NO_PERMISSION,
                    userCount + " users have a client '" + clientId + "': give each client its own instanceName");
        else if (userCount == 1) reply(message, permitted.getFirst(), exchange);
    }

    private void reply(Request.Send message, Recipient requester, Exchange exchange) {
        var clientId = requester.client().id();
        var push = Push.reply(message, WireHost.of(exchange.connection().remote()), storeHost, clock.wallMillis());
        boolean asked = pushes.ask(requester, push, CLIENT_NANOS, answer -> {
            if (answer.isPresent() && answer.get().code() == ResponseCode.SUCCESS) exchange.answer(replied(message));
            else exchange.reject(ResponseCode.SYSTEM_ERROR, "the client '" + clientId + "' did not accept the reply");
        });
        if (!asked) exchange.answer(ClientPushes.BUSY);
    }

    private static Response replied(Request.Send message) {
        return Response.ok(Fields.builder()
                .add("msgId", message.properties().get(PropertyNames.UNIQUE_KEY).orElse(""))
                .add("queueId", Math.max(0, message.queueId()))
                .add("queueOffset", 0)
                .build());
    }
}
