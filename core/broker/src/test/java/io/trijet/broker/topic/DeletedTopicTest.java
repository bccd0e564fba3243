// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.bodies;
import static io.trijet.broker.ConsumerWorld.messages;
import static io.trijet.broker.ConsumerWorld.number;
import static io.trijet.broker.ConsumerWorld.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A topic that is deleted and made again is empty, on every replica, and no offset is given twice.
final class DeletedTopicTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.SYNC, 2);
    private final ClientLine line = world.connect();

    @BeforeEach
    void a_topic_with_three_messages_is_deleted_and_made_again() {
        world.createTopic("T", 1);
        for (var body : new String[] {"old 0", "old 1", "old 2"}) world.send("T", 0, body, "KEYS\u0001order\u0002");
        var deleted = Fields.builder().add("topic", "T").build();
        assertThat(ask(RequestCode.DELETE_TOPIC_IN_BROKER, deleted).code()).isZero();
        world.createTopic("T", 1);
        world.settle();
    }

    private Frame ask(int code, Fields fields) {
        return world.ask(world.leader(), line, code, fields);
    }

    private static Fields.Builder queue() {
        return Fields.builder().add("topic", "T").add("queueId", 0);
    }

    private TopicStats.QueueRange range(ConsumerWorld.Node node) {
        var fields = Fields.builder().add("topic", "T").build();
        var answer = world.ask(node, line, RequestCode.GET_TOPIC_STATS_INFO, fields);
        var range = TopicStats.fromJson(Json.read(answer.body())).queues().get(new MessageQueue("T", "broker-a", 0));
        if (range == null) throw new AssertionError("queue 0 of T is not told of");
        return range;
    }

    @Test
    void messages_of_a_deleted_topic_are_hidden_from_pulls_and_queries() {
        assertThat(number(ask(RequestCode.GET_MIN_OFFSET, queue().build()), "offset"))
                .isEqualTo(3);
        var search = queue().add("timestamp", 0).build();
        assertThat(number(ask(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, search), "offset"))
                .isEqualTo(3);
        var byKey = Fields.builder()
                .add("topic", "T")
                .add("key", "order")
                .add("maxNum", 32)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE);
        assertThat(ask(RequestCode.QUERY_MESSAGE, byKey.build()).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        world.send("T", 0, "new", "KEYS\u0001order\u0002");
        world.settle();
        assertThat(bodies(ask(RequestCode.QUERY_MESSAGE, byKey.build()))).containsExactly("new");
        world.heartbeat(world.leader(), line, "c1", "g", "T", "*");
        var pulled = ask(RequestCode.PULL_MESSAGE, pull("g", "T", 0, 0));
        assertThat(pulled.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(number(pulled, "nextBeginOffset")).isEqualTo(3);
        assertThat(bodies(ask(RequestCode.PULL_MESSAGE, pull("g", "T", 0, 3)))).containsExactly("new");
    }

    @Test
    void every_replica_hides_the_messages_of_a_deleted_topic_also_after_a_restart() {
        world.send("T", 0, "new");
        world.settle();
        for (int round = 0; round < 2; round++) {
            for (int node = 0; node < 2; node++) {
                assertThat(range(world.node(node)).minOffset()).isEqualTo(3);
                assertThat(range(world.node(node)).maxOffset()).isEqualTo(4);
                world.node(node).kill();
                world.node(node).start();
            }
            world.world.runFor(10 * SECOND);
        }
    }

    /// Behind a load balancer, it cannot follow the advice to ask the leader.
    @Test
    void a_consumer_at_a_follower_is_moved_past_the_messages_of_a_deleted_topic() {
        var follower = world.node(1);
        var pinned = world.connect();
        world.heartbeat(follower, pinned, "c1", "g", "T", "*");
        world.settle();

        var pulled = world.ask(follower, pinned, RequestCode.PULL_MESSAGE, pull("g", "T", 0, 1));

        assertThat(follower).isNotSameAs(world.leader());
        assertThat(pulled.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(number(pulled, "nextBeginOffset")).isEqualTo(3);
    }

    /// A client that is told nothing may begin at the end.
    @Test
    void a_new_group_starts_at_the_first_message_of_the_recreated_topic() {
        world.send("T", 0, "new");
        world.settle();
        world.heartbeat(world.leader(), line, "c1", "g", "T", "*");
        var progress = ask(
                RequestCode.QUERY_CONSUMER_OFFSET,
                queue().add("consumerGroup", "g").build());
        assertThat(progress.code()).isZero();
        assertThat(number(progress, "offset")).isEqualTo(3);
    }

    /// As `deleteSubGroup` does, which also deletes the group's retry topic.
    @Test
    void a_recreated_group_gets_no_old_retries() {
        world.send("T", 0, "failed");
        world.settle();
        world.heartbeat(world.leader(), line, "c1", "g", "T", "*");
        var failed =
                messages(ask(RequestCode.PULL_MESSAGE, pull("g", "T", 0, 3))).getFirst();
        var sendBack = Fields.builder()
                .add("offset", failed.physicalOffset())
                .add("group", "g")
                .add("delayLevel", 0);
        assertThat(ask(RequestCode.CONSUMER_SEND_MSG_BACK, sendBack.build()).code())
                .isZero();
        var group = Fields.builder().add("groupName", "g").add("cleanOffset", "true");
        assertThat(ask(RequestCode.DELETE_SUBSCRIPTIONGROUP, group.build()).code())
                .isZero();
        var retries = Fields.builder().add("topic", "%RETRY%g").build();
        assertThat(ask(RequestCode.DELETE_TOPIC_IN_BROKER, retries).code()).isZero();
        world.settle();

        var again = world.connect();
        var wanted = Subscription.ofTags("%RETRY%g", "*", 1);
        world.heartbeat(world.leader(), again, "c2", "g", MessageModel.CLUSTERING, wanted);
        world.world.runFor(20 * ConsumerWorld.SECOND);
        var queue = Fields.builder().add("topic", "%RETRY%g").add("queueId", 0).build();
        assertThat(number(ask(RequestCode.GET_MAX_OFFSET, queue), "offset")).isZero();
    }
}
