// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.client.Client;
import io.trijet.dispatch.client.ClientLocation;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Push;
import io.trijet.protocol.PushToClient;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumerStatus;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.WireHost;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.message.MessageFinder.Found;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.BoundedResponses;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.request.RequestMemory;
import java.lang.foreign.MemorySegment;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Handles the requests that are meant for another client: a tool's queries of consumers, a message that it resends,
/// and the replies of request/reply messages.
///
/// Owned by the first shard's lane. A reply is sent to its client and not stored.
public final class RelayedRequests implements Feature {
    private final ShardContext context;
    private final RequestRouter router;
    private final ClientRelay relay;
    private final WireHost storeHost;
    private final ProgressMemory memory;
    private final MemoryAccount replyHeaders;
    private final BoundedResponses responses;

    public RelayedRequests(ShardContext context, RequestRouter router, ClientRelay relay) {
        this.context = context;
        this.router = router;
        this.relay = relay;
        storeHost = WireHost.of(context.storeHost());
        memory = new ProgressMemory(context);
        replyHeaders = context.account(MemoryHolder.REPLY_HEADERS);
        responses = new BoundedResponses(context);
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(AdminRequest.ConsumerRunningInfo.class, this::runningInfo);
        handlers.on(AdminRequest.ConsumeDirectly.class, this::consumeDirectly);
        handlers.on(AdminRequest.ConsumerStatusOf.class, this::status);
        handlers.on(Request.SendReply.class, this::reply);
    }

    private void send(PushToClient call, Exchange exchange, Consumer<Response> then) {
        var via = exchange.request().isForwarded() ? ClientRelay.Via.LOCAL : ClientRelay.Via.NEAREST;
        relay.send(call, via, exchange.resumingWith(then));
    }

    private void runningInfo(AdminRequest.ConsumerRunningInfo request, Exchange exchange) {
        var push = Push.relay(exchange.request().command(), exchange.request().fields(), Response.NO_BODY);
        send(new PushToClient(request.clientId(), request.group(), push), exchange, exchange::answer);
    }

    /// Makes a consumer process a stored message. The node that receives the request looks the message up and
    /// checks the tool's permission, because the consumer's node may have no replica of that shard. A forwarded
    /// request carries the message as its body (see `PeerPushes`).
    private void consumeDirectly(AdminRequest.ConsumeDirectly request, Exchange exchange) {
        var arrived = exchange.request();
        if (arrived.isForwarded()) consume(request, arrived.body(), exchange);
        else if (request.physicalOffset() < 0)
            exchange.reject(
                    ResponseCode.SYSTEM_ERROR,
                    "message not found: " + request.messageId().orElse(""));
        else
            router.find(request, arrived, context.lane(), exchange.resumingWith(found -> {
                switch (found) {
                    case Found.Rejected(var answer) -> exchange.answer(answer);
                    case Found.Message(var bytes) -> consume(request, bytes, exchange);
                }
            }));
    }

    private void consume(AdminRequest.ConsumeDirectly request, MemorySegment message, Exchange exchange) {
        int shard = MessageWriter.shardNumber(MessageCodec.physicalOffset(message, 0));
        var fields = Fields.builder();
        exchange.request().fields().forEach(fields::add);
        fields.add("brokerName", context.config().shards().get(shard));
        var push = Push.relay(exchange.request().command(), fields.build(), message);
        send(new PushToClient(request.clientId().orElse(""), request.group(), push), exchange, exchange::answer);
    }

    /// Queries the status of every consumer of the group, omitting those that do not respond in time.
    private void status(AdminRequest.ConsumerStatusOf request, Exchange exchange) {
        var ids = relay.consumersOf(request.group()).stream()
                .map(ClientLocation::client)
                .filter(client -> request.clientAddress().stream().allMatch(name -> hasIdOrAddress(client, name)))
                .map(Client::id)
                .distinct()
                .toList();
        if (ids.isEmpty()) {
            exchange.reject(
                    ResponseCode.CONSUMER_NOT_ONLINE, "no consumer of group " + request.group() + " is connected");
            return;
        }

        var gathering = new Gathering(ids.size(), exchange);
        var push = Push.askConsumerStatus(request.topic(), request.group());
        for (var id : ids)
            send(new PushToClient(id, request.group(), push), exchange, answer -> gathering.received(id, answer));
    }

    /// Returns true if the client has this id or address. RocketMQ's tools put the client id into the address
    /// field.
    private static boolean hasIdOrAddress(Client client, String idOrAddress) {
        return client.id().equals(idOrAddress) || client.address().toString().equals(idOrAddress);
    }

    /// Collects the responses of several clients, and responds to the request once all have arrived.
    private final class Gathering {
        /// The largest frame that clients accept. Each broadcasting consumer reports every queue of the topic.
        private static final int MAX_BYTES = Limits.DEFAULT.frameBytes();
        /// The heap size of a decoded queue and its offset, beyond the size of their text.
        private static final int QUEUE_BYTES = 128;

        private final SortedMap<String, SortedMap<MessageQueue, Long>> known = new TreeMap<>();
        private final Exchange exchange;
        private final ProgressMemory.Reservation reservation;
        private int missing;
        private long bytes;

        Gathering(int missing, Exchange exchange) {
            this.missing = missing;
            this.exchange = exchange;
            reservation = memory.open(exchange);
        }

        void received(String client, Response answer) {
            if (exchange.isAnswered()) return;
            bytes += answer.body().byteSize();
            if (bytes > MAX_BYTES) {
                known.clear();
                exchange.reject(
                        ResponseCode.SYSTEM_ERROR,
                        "the consumers' offsets exceed " + MAX_BYTES + " bytes: query one client at a time");
                return;
            }
            try {
                if (answer.code() == ResponseCode.SUCCESS) {
                    var offsets = ConsumerStatus.readOne(Json.read(answer.body()));
                    if (!reservation.growOrReject(answer.body().byteSize() + (long) QUEUE_BYTES * offsets.size())) {
                        known.clear();
                        return;
                    }
                    known.put(client, offsets);
                }
            } catch (MalformedJsonException _) {
                // Treat a malformed response as missing.
            }
            if (--missing == 0)
                exchange.answer(responses.encode(new ConsumerStatus(known).toJson(), "query one client at a time"));
        }
    }

    /// Delivers the reply of a request/reply pair to the requesting client, identified by its id.
    private void reply(Request.SendReply request, Exchange exchange) {
        if (!holdHeader(exchange)) return;
        var message = request.message();
        var clientId = message.properties().get(PropertyNames.REPLY_TO_CLIENT).orElse("");
        var bornHost = WireHost.of(exchange.connection().remote());
        var push = Push.reply(message, bornHost, storeHost, context.clock().wallMillis());
        send(new PushToClient(clientId, "", push), exchange, answer -> {
            switch (answer.code()) {
                case ResponseCode.SUCCESS -> exchange.answer(replied(message));
                case ResponseCode.NO_PERMISSION, ResponseCode.SYSTEM_BUSY -> exchange.answer(answer);
                default ->
                    exchange.reject(
                            ResponseCode.SYSTEM_ERROR,
                            "the client '" + clientId + "' did not accept the reply: " + answer.remark());
            }
        });
    }

    /// Charges a reply's header until the exchange ends, or rejects the reply and returns false. The relay counts
    /// only what it sends. The connection's window stays open, because the confirmation may arrive on it.
    private boolean holdHeader(Exchange exchange) {
        long bytes = RequestMemory.headBytes(exchange.request());
        if (!replyHeaders.admits(bytes)) {
            exchange.reject(ResponseCode.SYSTEM_BUSY, replyHeaders.reject());
            return false;
        }
        exchange.retainIn(replyHeaders).set(bytes);
        return true;
    }

    private static Response replied(Request.Send message) {
        return Response.ok(Fields.builder()
                .add("msgId", message.properties().get(PropertyNames.UNIQUE_KEY).orElse(""))
                .add("queueId", Math.max(0, message.queueId()))
                .add("queueOffset", 0)
                .build());
    }
}
