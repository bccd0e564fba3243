// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.ANY_REPLICA;
import static io.trijet.protocol.Command.By.LEADER;
import static io.trijet.protocol.Command.By.LEADER_OF_SAFE_TERM;
import static io.trijet.protocol.Command.By.PRESENT_LEADER;
import static io.trijet.protocol.Command.Scope.BROKER;
import static io.trijet.protocol.Command.Scope.NODE;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.group;
import static io.trijet.protocol.RequestPermissions.named;
import static io.trijet.protocol.RequestPermissions.nothing;
import static io.trijet.protocol.RequestPermissions.toBoth;
import static io.trijet.protocol.RequestPermissions.toGroup;
import static io.trijet.protocol.RequestPermissions.toTopic;
import static io.trijet.protocol.RequestPermissions.topic;
import static io.trijet.protocol.access.Action.GET;
import static io.trijet.protocol.access.Action.SUB;
import static io.trijet.protocol.access.Action.UPDATE;

import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.body.AssignmentQuery;
import io.trijet.protocol.body.ClientConfigCheck;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Consumer requests other than those for messages: offsets, locks and registrations.
public sealed interface ConsumerRequest extends Request {
    List<Command> COMMANDS = List.of(
            command(
                    to("QUERY_CONSUMER_OFFSET", 14, BROKER, LEADER_OF_SAFE_TERM),
                    (in, _) -> new QueryConsumerOffset(
                            in.text("consumerGroup"),
                            in.text("topic"),
                            in.integer("queueId"),
                            in.flag("setZeroIfNotFound", true)),
                    (query, _) -> List.of(toTopic(query.topic(), SUB, GET), toGroup(query.group(), SUB, GET))),
            command(
                    to("UPDATE_CONSUMER_OFFSET", 15, BROKER, PRESENT_LEADER),
                    (in, _) -> new UpdateConsumerOffset(
                            in.text("consumerGroup"),
                            in.text("topic"),
                            in.integer("queueId"),
                            in.number("commitOffset")),
                    (update, _) -> List.of(toTopic(update.topic(), SUB, UPDATE), toGroup(update.group(), SUB, UPDATE))),
            command(
                    to("SEARCH_OFFSET_BY_TIMESTAMP", 29, BROKER, LEADER_OF_SAFE_TERM),
                    (in, _) -> new SearchOffset(
                            in.text("topic"),
                            in.integer("queueId"),
                            in.number("timestamp"),
                            in.text("boundaryType", "LOWER").equalsIgnoreCase("UPPER")),
                    topic(SearchOffset::topic, SUB, GET)),
            command(
                    to("GET_MAX_OFFSET", 30, BROKER, LEADER_OF_SAFE_TERM),
                    (in, _) -> new MaxOffset(in.text("topic"), in.integer("queueId")),
                    topic(MaxOffset::topic, SUB, GET)),
            command(
                    to("GET_MIN_OFFSET", 31, BROKER, ANY_REPLICA),
                    (in, _) -> new MinOffset(in.text("topic"), in.integer("queueId")),
                    topic(MinOffset::topic, SUB, GET)),
            command(
                    to("GET_EARLIEST_MSG_STORETIME", 32, BROKER, ANY_REPLICA),
                    (in, _) -> new EarliestStoreTime(in.text("topic"), in.integer("queueId")),
                    topic(EarliestStoreTime::topic, SUB, GET)),
            command(
                    to("LOCK_BATCH_MQ", 41, BROKER, LEADER),
                    (_, body) -> new LockQueues(QueueLockRequest.fromJson(Json.read(body))),
                    (lock, _) -> queues(lock.queues())),
            command(
                    to("UNLOCK_BATCH_MQ", 42, BROKER, LEADER),
                    (_, body) -> new UnlockQueues(QueueLockRequest.fromJson(Json.read(body))),
                    (unlock, _) -> queues(unlock.queues())),
            command(
                    to("GET_CONSUMER_LIST_BY_GROUP", 38, NODE, ANY_REPLICA),
                    (in, _) -> new ConsumerIds(in.text("consumerGroup")),
                    group(ConsumerIds::group, SUB, GET)),
            command(
                    to("HEART_BEAT", 34, NODE, ANY_REPLICA),
                    (_, body) -> new SendHeartbeat(Heartbeat.fromJson(Json.read(body))),
                    (beat, _) -> beat.heartbeat().consumers().stream()
                            .flatMap(ConsumerRequest::consumer)
                            .toList()),
            command(
                    to("UNREGISTER_CLIENT", 35, NODE, ANY_REPLICA),
                    (in, _) -> new UnregisterClient(
                            in.text("clientID"), in.optionalText("producerGroup"), in.optionalText("consumerGroup")),
                    (client, _) -> named(client.consumerGroup())
                            .map(name -> toGroup(name, SUB))
                            .toList()),
            command(
                    to("CHECK_CLIENT_CONFIG", 46, NODE, ANY_REPLICA),
                    (_, body) -> new CheckClientConfig(ClientConfigCheck.fromJson(Json.read(body))),
                    nothing()),
            command(
                    to("QUERY_ASSIGNMENT", 400, NODE, ANY_REPLICA),
                    (_, body) -> new QueryAssignment(AssignmentQuery.fromJson(Json.read(body))),
                    (ask, _) -> toBoth(ask.query().group(), ask.query().topic(), SUB)));

    private static Stream<RequiredAccess> consumer(ConsumerRegistration consumer) {
        return Stream.concat(
                Stream.of(toGroup(consumer.group(), SUB)),
                consumer.subscriptions().stream().map(Subscription::topic).map(name -> toTopic(name, SUB)));
    }

    private static List<RequiredAccess> queues(QueueLockRequest request) {
        return Stream.concat(
                        Stream.of(toGroup(request.group(), SUB)),
                        request.queues().stream()
                                .map(MessageQueue::topic)
                                .distinct()
                                .map(name -> toTopic(name, SUB)))
                .toList();
    }

    record QueryConsumerOffset(String group, String topic, int queueId, boolean zeroIfNotFound)
            implements ConsumerRequest {
        /// The name of a Trijet-specific header field. If it is `true`, the query fails instead of returning an
        /// offset that a failover could revert.
        public static final String DURABLE_ONLY = "trijetDurableOnly";
    }

    record UpdateConsumerOffset(String group, String topic, int queueId, long queueOffset) implements ConsumerRequest {}

    /// Looks up a queue offset by time. `upper` selects the last message at or before the time, instead of the
    /// first at or after it.
    record SearchOffset(String topic, int queueId, long timestamp, boolean upper)
            implements ConsumerRequest, OperatorRequest<Long> {
        @Override
        public WireForm<Long> wire() {
            var fields = Fields.builder()
                    .add("topic", topic)
                    .add("queueId", queueId)
                    .add("timestamp", timestamp)
                    .add("boundaryType", upper ? "UPPER" : "LOWER");
            return WireForm.offset(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, fields.build());
        }
    }

    record MaxOffset(String topic, int queueId) implements ConsumerRequest {}

    record MinOffset(String topic, int queueId) implements ConsumerRequest, OperatorRequest<Long> {
        @Override
        public WireForm<Long> wire() {
            var fields = Fields.builder().add("topic", topic).add("queueId", queueId);
            return WireForm.offset(RequestCode.GET_MIN_OFFSET, fields.build());
        }
    }

    record EarliestStoreTime(String topic, int queueId) implements ConsumerRequest {}

    record ConsumerIds(String group) implements ConsumerRequest {}

    record LockQueues(QueueLockRequest queues) implements ConsumerRequest {}

    record UnlockQueues(QueueLockRequest queues) implements ConsumerRequest {
        /// The name of a Trijet-specific header field. If it is `true`, the client has unregistered from the group,
        /// and the request applies to all its locks instead of the listed ones.
        public static final String UNREGISTERED = "trijetUnregistered";
    }

    record CheckClientConfig(ClientConfigCheck check) implements ConsumerRequest {}

    record QueryAssignment(AssignmentQuery query) implements ConsumerRequest {}

    record SendHeartbeat(Heartbeat heartbeat) implements ConsumerRequest, Encodable {}

    record UnregisterClient(String clientId, Optional<String> producerGroup, Optional<String> consumerGroup)
            implements ConsumerRequest {}
}
