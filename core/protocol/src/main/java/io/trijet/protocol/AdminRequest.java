// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.ANY_REPLICA;
import static io.trijet.protocol.Command.By.LEADER;
import static io.trijet.protocol.Command.By.LEADER_OF_SAFE_TERM;
import static io.trijet.protocol.Command.Scope.BROKER;
import static io.trijet.protocol.Command.Scope.MEMBERS;
import static io.trijet.protocol.Command.Scope.NODE;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.both;
import static io.trijet.protocol.RequestPermissions.cluster;
import static io.trijet.protocol.RequestPermissions.group;
import static io.trijet.protocol.RequestPermissions.named;
import static io.trijet.protocol.RequestPermissions.nothing;
import static io.trijet.protocol.RequestPermissions.toGroup;
import static io.trijet.protocol.RequestPermissions.toTopic;
import static io.trijet.protocol.RequestPermissions.topic;
import static io.trijet.protocol.access.Action.GET;
import static io.trijet.protocol.access.Action.SUB;
import static io.trijet.protocol.access.Action.UPDATE;

import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.access.Resource;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.DayTraffic;
import io.trijet.protocol.body.HaStatus;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.NameList;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.StoredMessage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Requests from admin tools for messages, statistics, connected clients and the broker itself; the last ones are for
/// cluster members only.
public sealed interface AdminRequest extends Request {
    List<Command> COMMANDS = List.of(
            command(
                    to("VIEW_MESSAGE_BY_ID", 33, BROKER, ANY_REPLICA),
                    (in, _) -> new ViewMessage(in.number("offset"), in.optionalText("topic")),
                    (view, _) -> List.of(named(view.topic())
                            .map(name -> toTopic(name, SUB, GET))
                            .findFirst()
                            .orElseGet(() -> RequiredAccess.to(Resource.anyTopic(), SUB, GET)))),
            command(
                    to("QUERY_MESSAGE", 12, BROKER, ANY_REPLICA),
                    (in, _) -> new QueryMessage(
                            in.text("topic"),
                            in.text("key"),
                            in.integer("maxNum"),
                            in.number("beginTimestamp"),
                            in.number("endTimestamp"),
                            in.optionalText("indexType"),
                            in.flag("_UNIQUE_KEY_QUERY", false)),
                    topic(QueryMessage::topic, SUB, GET)),
            command(
                    to("GET_TOPIC_STATS_INFO", 202, BROKER, ANY_REPLICA),
                    (in, _) -> new DescribeTopicStats(in.text("topic")),
                    topic(DescribeTopicStats::topic, GET)),
            command(
                    to("GET_CONSUME_STATS", 208, BROKER, ANY_REPLICA),
                    (in, _) -> new DescribeConsumeStats(in.text("consumerGroup"), topics(in)),
                    (stats, _) -> Stream.concat(
                                    Stream.of(toGroup(stats.group(), GET)),
                                    stats.topics().stream().map(name -> toTopic(name, GET)))
                            .toList()),
            command(
                    to("GET_ACCOUNTS", 4050, BROKER, ANY_REPLICA),
                    (in, _) -> new DescribeAccounts(
                            named(in.optionalText("consumerGroup")).findFirst(),
                            named(in.optionalText("topic")).findFirst()),
                    (asked, _) -> Stream.concat(
                                    named(asked.group()).map(name -> toGroup(name, GET)),
                                    named(asked.topic()).map(name -> toTopic(name, GET)))
                            .toList()),
            command(
                    to("GET_BROKER_CONSUME_STATS", 317, BROKER, ANY_REPLICA),
                    (in, _) -> new DescribeAllConsumeStats(in.flag("isOrder", false)),
                    cluster(GET)),
            command(
                    to("QUERY_CONSUME_TIME_SPAN", 303, BROKER, ANY_REPLICA),
                    (in, _) -> new DescribeConsumeTimes(in.text("group"), in.text("topic")),
                    both(DescribeConsumeTimes::group, DescribeConsumeTimes::topic, GET)),
            command(
                    to("QUERY_CONSUME_QUEUE", 321, BROKER, ANY_REPLICA),
                    (in, _) -> new DescribeQueue(
                            in.text("topic"),
                            in.integer("queueId"),
                            in.number("index"),
                            in.integer("count"),
                            in.optionalText("consumerGroup")),
                    (queue, _) -> Stream.concat(
                                    Stream.of(toTopic(queue.topic(), GET)),
                                    named(queue.group()).map(name -> toGroup(name, GET)))
                            .toList()),
            command(
                    to("QUERY_SUBSCRIPTION_BY_CONSUMER", 345, BROKER, ANY_REPLICA),
                    (in, _) -> new SubscriptionOf(in.text("group"), in.text("topic")),
                    both(SubscriptionOf::group, SubscriptionOf::topic, GET)),
            command(
                    to("CLEAN_EXPIRED_CONSUMEQUEUE", 306, BROKER, ANY_REPLICA),
                    (_, _) -> new CleanQueues(),
                    cluster(UPDATE)),
            command(to("CLEAN_UNUSED_TOPIC", 316, BROKER, ANY_REPLICA), (_, _) -> new CleanQueues(), cluster(UPDATE)),
            command(
                    to("QUERY_TOPIC_CONSUME_BY_WHO", 300, BROKER, ANY_REPLICA),
                    (in, _) -> new GroupsOfTopic(in.text("topic")),
                    topic(GroupsOfTopic::topic, GET)),
            command(
                    to("QUERY_TOPICS_BY_CONSUMER", 343, BROKER, ANY_REPLICA),
                    (in, _) -> new TopicsOfGroup(in.text("group")),
                    group(TopicsOfGroup::group, GET)),
            command(to("GET_DAY_TRAFFIC", 4020, BROKER, ANY_REPLICA), (_, _) -> new DescribeDayTraffic(), cluster(GET)),
            command(
                    to("GET_BROKER_RUNTIME_INFO", 28, BROKER, ANY_REPLICA),
                    (_, _) -> new BrokerRuntimeInfo(),
                    nothing()),
            command(to("GET_BROKER_CONFIG", 26, BROKER, ANY_REPLICA), (_, _) -> new BrokerConfig(), nothing()),
            command(to("GET_BROKER_HA_STATUS", 907, BROKER, ANY_REPLICA), (_, _) -> new DescribeHaStatus(), nothing()),
            command(
                    to("VIEW_BROKER_STATS_DATA", 315, BROKER, ANY_REPLICA),
                    (in, _) -> new BrokerStatsOf(in.text("statsName"), in.text("statsKey")),
                    cluster(GET)),
            command(
                    to("GET_CONSUMER_CONNECTION_LIST", 203, NODE, ANY_REPLICA),
                    (in, _) -> new ConsumerConnectionsOf(in.text("consumerGroup")),
                    group(ConsumerConnectionsOf::group, GET)),
            command(
                    to("GET_PRODUCER_CONNECTION_LIST", 204, NODE, ANY_REPLICA),
                    (in, _) -> new ProducerConnectionsOf(in.text("producerGroup")),
                    cluster(GET)),
            command(to("GET_ALL_PRODUCER_INFO", 328, NODE, ANY_REPLICA), (_, _) -> new AllProducers(), cluster(GET)),
            command(
                    to("GET_CONSUMER_RUNNING_INFO", 307, NODE, ANY_REPLICA),
                    (in, _) -> new ConsumerRunningInfo(
                            in.text("consumerGroup"), in.text("clientId"), in.flag("jstackEnable", false)),
                    group(ConsumerRunningInfo::group, GET)),
            command(
                    to("CONSUME_MESSAGE_DIRECTLY", 309, NODE, ANY_REPLICA),
                    (in, _) -> new ConsumeDirectly(
                            in.text("consumerGroup"),
                            in.optionalText("clientId"),
                            in.optionalText("msgId"),
                            in.optionalText("topic")),
                    (consume, _) -> Stream.concat(
                                    Stream.of(toGroup(consume.group(), SUB)),
                                    named(consume.topic()).map(name -> toTopic(name, SUB)))
                            .toList()),
            command(
                    to("INVOKE_BROKER_TO_GET_CONSUMER_STATUS", 223, NODE, ANY_REPLICA),
                    (in, _) -> new ConsumerStatusOf(in.text("topic"), in.text("group"), in.optionalText("clientAddr")),
                    both(ConsumerStatusOf::group, ConsumerStatusOf::topic, GET)),
            command(to("FINISH_UPGRADE", 4001, MEMBERS, LEADER), (_, _) -> new FinishUpgrade(), cluster(UPDATE)),
            command(
                    to("TRANSFER_LEADER", 4002, MEMBERS, LEADER),
                    (in, _) -> new TransferLeader(in.text("to")),
                    cluster(UPDATE)),
            command(to("READ_INDEX", 4003, MEMBERS, LEADER_OF_SAFE_TERM), (_, _) -> new ReadIndex(), cluster(UPDATE)),
            command(
                    to("CHANGE_NODES", 4004, MEMBERS, LEADER),
                    (in, _) -> new ChangeNodes(in.text("list")),
                    cluster(UPDATE)));

    private static List<String> topics(Fields fields) {
        return fields.optionalText("topicList").or(() -> fields.optionalText("topic")).stream()
                .flatMap(list -> Stream.of(list.split(";", -1)))
                .filter(name -> !name.isBlank())
                .toList();
    }

    record ViewMessage(long physicalOffset, Optional<String> topic)
            implements AdminRequest, OfMessage, OperatorRequest<List<StoredMessage>> {
        /// The prefix of the error message for a message that does not exist. It must not change: callers match
        /// on it, because the protocol has no response code for this case.
        public static final String NO_MESSAGE = "there is no message at physical offset ";

        @Override
        public Set<Action> onTopic() {
            return Set.of(SUB, GET);
        }

        @Override
        public WireForm<List<StoredMessage>> wire() {
            var fields = Fields.builder().add("offset", physicalOffset);
            topic.ifPresent(name -> fields.add("topic", name));
            return WireForm.messages(RequestCode.VIEW_MESSAGE_BY_ID, fields.build());
        }

        @Override
        public CallOutcome<List<StoredMessage>> outcome(Result result) {
            boolean isAbsent = String.valueOf(result.remark()).startsWith(NO_MESSAGE);
            return isAbsent ? new CallOutcome.Done<>(List.of()) : wire().decode(result);
        }
    }

    /// Searches a topic for messages by key. With `isUniqueKey`, the key is a message id.
    record QueryMessage(
            String topic,
            String key,
            int maxMessages,
            long beginTimestamp,
            long endTimestamp,
            Optional<String> indexType,
            boolean isUniqueKey)
            implements AdminRequest, OperatorRequest<List<StoredMessage>> {
        @Override
        public WireForm<List<StoredMessage>> wire() {
            var fields = Fields.builder()
                    .add("topic", topic)
                    .add("key", key)
                    .add("maxNum", maxMessages)
                    .add("beginTimestamp", beginTimestamp)
                    .add("endTimestamp", endTimestamp)
                    .add("_UNIQUE_KEY_QUERY", isUniqueKey);
            indexType.ifPresent(type -> fields.add("indexType", type));
            return WireForm.messages(RequestCode.QUERY_MESSAGE, fields.build());
        }

        @Override
        public CallOutcome<List<StoredMessage>> outcome(Result result) {
            boolean isAbsent = result.code() == ResponseCode.QUERY_NOT_FOUND;
            return isAbsent ? new CallOutcome.Done<>(List.of()) : wire().decode(result);
        }

        /// Returns a query for the newest messages with this key or unique key, of any age.
        public static QueryMessage byKey(String topic, String key, int maxMessages) {
            return new QueryMessage(topic, key, maxMessages, 0, Long.MAX_VALUE, Optional.empty(), false);
        }
    }

    record DescribeTopicStats(String topic) implements AdminRequest, OperatorRequest<TopicStats> {
        @Override
        public WireForm<TopicStats> wire() {
            return WireForm.json(RequestCode.GET_TOPIC_STATS_INFO, Fields.of("topic", topic), TopicStats::fromJson);
        }

        @Override
        public CallOutcome<TopicStats> outcome(Result result) {
            boolean isAbsent = result.code() == ResponseCode.TOPIC_NOT_EXIST;
            return isAbsent ? new CallOutcome.Done<>(new TopicStats(new TreeMap<>(), 0)) : wire().decode(result);
        }
    }

    /// Requests a group's consumption statistics in `topics`, or in all of its topics if the list is empty.
    record DescribeConsumeStats(String group, List<String> topics)
            implements AdminRequest, OperatorRequest<ConsumeStats> {
        public DescribeConsumeStats {
            topics = List.copyOf(topics);
        }

        @Override
        public WireForm<ConsumeStats> wire() {
            var fields = Fields.builder().add("consumerGroup", group);
            if (!topics.isEmpty()) fields.add(topics.size() == 1 ? "topic" : "topicList", String.join(";", topics));
            return WireForm.json(RequestCode.GET_CONSUME_STATS, fields.build(), ConsumeStats::fromJson);
        }
    }

    /// Requests the counts of pending and lost messages (`Accounts`) of a group, of a topic, or of a group in a
    /// topic.
    record DescribeAccounts(Optional<String> group, Optional<String> topic)
            implements AdminRequest, OperatorRequest<Accounts> {
        @Override
        public WireForm<Accounts> wire() {
            var fields = Fields.builder();
            group.ifPresent(name -> fields.add("consumerGroup", name));
            topic.ifPresent(name -> fields.add("topic", name));
            return WireForm.json(RequestCode.GET_ACCOUNTS, fields.build(), Accounts::fromJson);
        }
    }

    /// Requests the consumption statistics of all groups; with `orderedOnly`, only for ordered topics.
    record DescribeAllConsumeStats(boolean orderedOnly) implements AdminRequest {}

    /// Requests a group's lag in a topic, measured in time.
    record DescribeConsumeTimes(String group, String topic) implements AdminRequest {}

    record SubscriptionOf(String group, String topic) implements AdminRequest {}

    /// Requests the log positions of a queue's messages, starting at an offset. If a group is given, the response
    /// includes its subscription to the topic.
    record DescribeQueue(String topic, int queueId, long firstOffset, int maxMessages, Optional<String> group)
            implements AdminRequest {}

    /// Requests deletion of the consume queues of expired messages and deleted topics, which Trijet does
    /// automatically.
    record CleanQueues() implements AdminRequest {}

    record ConsumerConnectionsOf(String group) implements AdminRequest {}

    record ProducerConnectionsOf(String producerGroup) implements AdminRequest {}

    record AllProducers() implements AdminRequest {}

    record GroupsOfTopic(String topic) implements AdminRequest, OperatorRequest<List<String>> {
        @Override
        public WireForm<List<String>> wire() {
            return WireForm.json(
                    RequestCode.QUERY_TOPIC_CONSUME_BY_WHO,
                    Fields.of("topic", topic),
                    json -> NameList.fromJson("groupList", json).names());
        }
    }

    record TopicsOfGroup(String group) implements AdminRequest {}

    /// Requests the offsets of a group's consumers, which the broker fetches from the clients (request 221).
    record ConsumerStatusOf(String topic, String group, Optional<String> clientAddress) implements AdminRequest {}

    /// Requests a consumer's runtime state. The broker relays the request to the client.
    record ConsumerRunningInfo(String group, String clientId, boolean wantsStacks) implements AdminRequest {}

    /// Requests that a client consume one message now. The broker relays the request with the message attached.
    record ConsumeDirectly(String group, Optional<String> clientId, Optional<String> messageId, Optional<String> topic)
            implements AdminRequest, OfMessage {
        @Override
        public Set<Action> onTopic() {
            return Set.of(SUB);
        }

        @Override
        public long physicalOffset() {
            try {
                return messageId.isEmpty()
                        ? -1
                        : MessageId.parse(messageId.get()).physicalOffset();
            } catch (IllegalArgumentException _) {
                return -1;
            }
        }
    }

    /// Requests the shard's `DayTraffic` statistics.
    record DescribeDayTraffic() implements AdminRequest, OperatorRequest<DayTraffic> {
        @Override
        public WireForm<DayTraffic> wire() {
            return WireForm.json(RequestCode.GET_DAY_TRAFFIC, Fields.NONE, DayTraffic::fromJson);
        }
    }

    record BrokerRuntimeInfo() implements AdminRequest, OperatorRequest<KvTable> {
        @Override
        public WireForm<KvTable> wire() {
            return WireForm.json(RequestCode.GET_BROKER_RUNTIME_INFO, Fields.NONE, KvTable::fromJson);
        }
    }

    record BrokerConfig() implements AdminRequest {}

    record BrokerStatsOf(String name, String key) implements AdminRequest {}

    record DescribeHaStatus() implements AdminRequest, OperatorRequest<List<HaStatus.Replica>> {
        @Override
        public WireForm<List<HaStatus.Replica>> wire() {
            return WireForm.json(RequestCode.GET_BROKER_HA_STATUS, Fields.NONE, HaStatus::replicasFromJson);
        }
    }

    record FinishUpgrade() implements AdminRequest {}

    record TransferLeader(String to) implements AdminRequest {}

    /// Sets the nodes of the cluster (`NodeList`). The list is numbered, so that a stale one is rejected.
    record ChangeNodes(String list) implements AdminRequest, OperatorRequest<CallOutcome.Applied> {
        @Override
        public WireForm<CallOutcome.Applied> wire() {
            return WireForm.change(RequestCode.CHANGE_NODES, Fields.of("list", list), Response.NO_BODY);
        }
    }

    /// Requests the shard's commit position from its leader (Raft: read index).
    record ReadIndex() implements AdminRequest {}
}
