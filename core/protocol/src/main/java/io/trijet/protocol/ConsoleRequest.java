// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.ANY_REPLICA;
import static io.trijet.protocol.Command.Scope.MEMBERS;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.cluster;
import static io.trijet.protocol.RequestPermissions.group;
import static io.trijet.protocol.RequestPermissions.topic;
import static io.trijet.protocol.access.Action.UPDATE;

import io.trijet.protocol.body.GroupActivity;
import io.trijet.protocol.body.GroupAttempts;
import io.trijet.protocol.body.GroupMembers;
import io.trijet.protocol.body.MessageProgress;
import io.trijet.protocol.body.NodeActivity;
import io.trijet.protocol.body.ShardTotals;
import io.trijet.protocol.body.TopicProducers;
import java.lang.foreign.MemorySegment;
import java.util.List;

/// Queries that members send to each other for the console's pages. Clients cannot send them.
public sealed interface ConsoleRequest extends Request {
    List<Command> COMMANDS = List.of(
            command(
                    to("READ_QUEUE", 4021, MEMBERS, ANY_REPLICA),
                    (in, _) -> new ReadQueue(
                            in.text("topic"),
                            in.integer("queueId"),
                            in.number("offset"),
                            in.flag("isTime", false),
                            in.flag("isBackwards", false),
                            in.integer("count")),
                    cluster(UPDATE)),
            command(
                    to("GET_NODE_ACTIVITY", 4022, MEMBERS, ANY_REPLICA),
                    (in, _) -> new DescribeNodeActivity(in.number("startedMillis", 0), in.number("after", 0)),
                    cluster(UPDATE)),
            command(
                    to("GET_SHARD_TOTALS", 4023, MEMBERS, ANY_REPLICA),
                    (_, _) -> new DescribeShardTotals(),
                    cluster(UPDATE)),
            command(
                    to("GET_GROUP_ACTIVITY", 4024, MEMBERS, ANY_REPLICA),
                    (in, _) -> new DescribeGroupActivity(in.text("group")),
                    cluster(UPDATE)),
            command(
                    to("GET_GROUP_MEMBERS", 4025, MEMBERS, ANY_REPLICA),
                    (in, _) -> new MembersOfGroup(in.text("group")),
                    cluster(UPDATE)),
            command(
                    to("GET_TOPIC_PRODUCERS", 4026, MEMBERS, ANY_REPLICA),
                    (in, _) -> new ProducersOfTopic(in.text("topic")),
                    cluster(UPDATE)),
            command(
                    to("GET_MESSAGE_PROGRESS", 4071, MEMBERS, ANY_REPLICA),
                    (in, _) -> new DescribeMessageProgress(
                            in.text("group"),
                            in.text("topic"),
                            in.integer("queueId"),
                            in.number("offset"),
                            in.number("position", 0),
                            in.number("dueMillis", 0)),
                    cluster(UPDATE)),
            command(
                    to("GET_GROUP_ATTEMPTS", 4072, MEMBERS, ANY_REPLICA),
                    (in, _) -> new DescribeAttempts(in.optionalText("groups")
                            .map(names -> List.of(names.split(";", -1)))
                            .orElse(List.of())),
                    cluster(UPDATE)));

    /// Requests a node's recent events and quota violations. `after` is the number of the last event already
    /// received, or negative to request no events. Event numbers restart with the node, so `startedMillis`
    /// identifies the run that the number belongs to.
    record DescribeNodeActivity(long startedMillis, long after)
            implements ConsoleRequest, OperatorRequest<NodeActivity> {
        @Override
        public WireForm<NodeActivity> wire() {
            var fields = Fields.builder().add("startedMillis", startedMillis).add("after", after);
            return WireForm.json(RequestCode.GET_NODE_ACTIVITY, fields.build(), NodeActivity::fromJson);
        }
    }

    record DescribeShardTotals() implements ConsoleRequest, OperatorRequest<ShardTotals> {
        @Override
        public WireForm<ShardTotals> wire() {
            return WireForm.json(RequestCode.GET_SHARD_TOTALS, Fields.NONE, ShardTotals::fromJson);
        }
    }

    record DescribeGroupActivity(String group) implements ConsoleRequest, OperatorRequest<GroupActivity> {
        @Override
        public WireForm<GroupActivity> wire() {
            return WireForm.json(RequestCode.GET_GROUP_ACTIVITY, Fields.of("group", group), GroupActivity::fromJson);
        }
    }

    /// Requests a group's progress on one message. A half message is identified by its `position`, and a delayed
    /// one also by `dueMillis`.
    record DescribeMessageProgress(
            String group, String topic, int queueId, long queueOffset, long position, long dueMillis)
            implements ConsoleRequest, OperatorRequest<MessageProgress> {
        @Override
        public WireForm<MessageProgress> wire() {
            var fields = Fields.builder()
                    .add("group", group)
                    .add("topic", topic)
                    .add("queueId", queueId)
                    .add("offset", queueOffset)
                    .add("position", position)
                    .add("dueMillis", dueMillis);
            return WireForm.json(RequestCode.GET_MESSAGE_PROGRESS, fields.build(), MessageProgress::fromJson);
        }
    }

    /// Requests the delivery attempt counts of the given groups. An empty list selects the groups in which nearly
    /// all attempts fail.
    record DescribeAttempts(List<String> groups) implements ConsoleRequest, OperatorRequest<GroupAttempts> {
        @Override
        public WireForm<GroupAttempts> wire() {
            return WireForm.json(
                    RequestCode.GET_GROUP_ATTEMPTS,
                    groups.isEmpty() ? Fields.NONE : Fields.of("groups", String.join(";", groups)),
                    GroupAttempts::fromJson);
        }
    }

    record MembersOfGroup(String group) implements ConsoleRequest, OperatorRequest<GroupMembers> {
        @Override
        public WireForm<GroupMembers> wire() {
            return WireForm.json(RequestCode.GET_GROUP_MEMBERS, Fields.of("group", group), GroupMembers::fromJson);
        }
    }

    record ProducersOfTopic(String topic) implements ConsoleRequest, OperatorRequest<TopicProducers> {
        @Override
        public WireForm<TopicProducers> wire() {
            return WireForm.json(RequestCode.GET_TOPIC_PRODUCERS, Fields.of("topic", topic), TopicProducers::fromJson);
        }
    }

    /// Reads messages for a node that has no replica of them. `start` is a queue offset or, with `isTime`, a store
    /// time.
    record ReadQueue(String topic, int queueId, long start, boolean isTime, boolean isBackwards, int maxMessages)
            implements ConsoleRequest, OperatorRequest<ReadQueue.Page> {
        @Override
        public WireForm<ReadQueue.Page> wire() {
            var fields = Fields.builder()
                    .add("topic", topic)
                    .add("queueId", queueId)
                    .add("offset", start)
                    .add("isTime", isTime)
                    .add("isBackwards", isBackwards)
                    .add("count", maxMessages);
            return new WireForm<>(RequestCode.READ_QUEUE, fields.build(), Response.NO_BODY, Page::decode);
        }

        /// Stored messages, and the queue offset at which to continue.
        public record Page(List<MemorySegment> messages, long next, boolean isAtEnd) {
            public Response encode() {
                var fields = Fields.builder().add("next", next).add("isAtEnd", isAtEnd);
                return Response.ok(fields.build(), HeapBytes.concat(messages));
            }

            private static Page decode(Response response) throws InvalidRequestException {
                var fields = response.fields();
                return new Page(
                        ResultCodec.split(response.body()), fields.number("next"), fields.flag("isAtEnd", false));
            }
        }
    }
}
