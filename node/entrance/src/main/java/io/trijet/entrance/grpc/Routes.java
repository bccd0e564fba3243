// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.entrance.grpc.BrokerCalls.Question;
import io.trijet.environment.Address;
import io.trijet.grpc.wire.Broker;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Endpoints;
import io.trijet.grpc.wire.MessageQueue;
import io.trijet.grpc.wire.Permission;
import io.trijet.grpc.wire.QueryRouteRequest;
import io.trijet.grpc.wire.QueryRouteResponse;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.Status;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.NameRules;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.QueueCounts;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.Names;
import io.trijet.shard.topic.KeyPlacement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Topic routes for clients that reach every queue at every node. Any thread.
///
/// All queues have the same addresses, those of all nodes: so a client whose node dies goes on at another one, and
/// never needs to know who leads.
final class Routes {
    private static final long FRESH_NANOS = 2_000_000_000L;
    private static final int MOST_KEPT = 10_000;

    private record Known(Found found, long untilNanos) {}

    /// A topic's queues on each broker name; none if there is no such topic, or if nobody tells, as the status says.
    record Found(Status status, List<QueueCounts> queues, KeyPlacement placement) {
        static Found nothing(Status status) {
            return new Found(status, List.of(), KeyPlacement.NOWHERE);
        }
    }

    private final BrokerCalls broker;
    private final TopicTypes types;
    private final Supplier<List<Address>> addresses;
    private final LongSupplier nanos;
    private final Map<String, Known> known = new ConcurrentHashMap<>();

    /// `addresses` are those of all nodes for gRPC clients, this one's first.
    Routes(BrokerCalls broker, TopicTypes types, Supplier<List<Address>> addresses, LongSupplier nanos) {
        this.broker = broker;
        this.types = types;
        this.addresses = addresses;
        this.nanos = nanos;
    }

    void query(QueryRouteRequest request, Caller caller, Consumer<QueryRouteResponse> reply) {
        var topic = request.getTopic().getName();
        var fault = Names.isSystemTopic(topic)
                ? Optional.of("cannot access system topic " + topic)
                : NameRules.topicFault(topic, broker.limits());
        if (fault.isPresent()) {
            reply.accept(QueryRouteResponse.newBuilder()
                    .setStatus(Replies.status(Code.ILLEGAL_TOPIC, fault.get()))
                    .build());
            return;
        }
        ask(topic, caller, answer -> {
            var response = QueryRouteResponse.newBuilder().setStatus(Replies.of(answer));
            if (isFound(answer)) {
                var endpoints = endpoints(caller, request.getEndpoints());
                for (var counts : remember(topic, answer.get()).queues) addQueues(response, topic, counts, endpoints);
            }
            reply.accept(response.build());
        });
    }

    void queuesOf(String topic, Caller caller, Consumer<Found> whenFound) {
        var fresh = known.get(topic);
        if (fresh != null && fresh.untilNanos - nanos.getAsLong() > 0) whenFound.accept(fresh.found);
        else
            ask(
                    topic,
                    caller,
                    answer -> whenFound.accept(
                            isFound(answer) ? remember(topic, answer.get()) : Found.nothing(Replies.of(answer))));
    }

    private void ask(String topic, Caller caller, Consumer<Optional<Frame>> whenKnown) {
        var fields = Fields.of("topic", topic, "trijetOwnBrokers", "true");
        var question = new Question(RequestCode.GET_ROUTEINFO_BY_TOPIC, fields, Response.NO_BODY);
        broker.askCluster(caller, question, whenKnown);
    }

    private static boolean isFound(Optional<Frame> answer) {
        return answer.isPresent() && answer.get().code() == ResponseCode.SUCCESS;
    }

    private Found remember(String topic, Frame answer) {
        var queues = TopicRoute.fromJson(Json.read(answer.body())).queues();
        if (known.size() >= MOST_KEPT) known.clear();
        var found = queues.isEmpty()
                ? Found.nothing(Replies.status(Code.TOPIC_NOT_FOUND, "topic " + topic + " has no queues"))
                : new Found(Replies.OK, queues, KeyPlacement.of(answer, queues));
        known.put(topic, new Known(found, nanos.getAsLong() + FRESH_NANOS));
        return found;
    }

    Endpoints endpoints(Caller caller, Endpoints configured) {
        return RouteEndpoints.of(addresses.get(), configured, caller);
    }

    private void addQueues(QueryRouteResponse.Builder response, String topic, QueueCounts counts, Endpoints endpoints) {
        boolean isReadable = io.trijet.protocol.Permission.isReadable(counts.permission());
        boolean isWritable = io.trijet.protocol.Permission.isWritable(counts.permission());
        for (int id = 0; id < Math.max(counts.readQueues(), counts.writeQueues()); id++) {
            boolean reads = isReadable && id < counts.readQueues();
            boolean writes = isWritable && id < counts.writeQueues();
            response.addMessageQueues(MessageQueue.newBuilder()
                    .setTopic(Resource.newBuilder().setName(topic))
                    .setId(id)
                    .setPermission(permission(reads, writes))
                    .setBroker(broker(counts.brokerName(), endpoints))
                    .addAllAcceptMessageTypes(types.of(topic)));
        }
    }

    static Broker broker(String name, Endpoints endpoints) {
        return Broker.newBuilder().setName(name).setEndpoints(endpoints).build();
    }

    private static Permission permission(boolean reads, boolean writes) {
        if (reads) return writes ? Permission.READ_WRITE : Permission.READ;
        return writes ? Permission.WRITE : Permission.NONE;
    }
}
