// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Topics whose messages are served for a time of their own (`reserve.time`, in hours).
final class TopicRetentionTest {
    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.SYNC, 2);
    private final ClientLine line = world.connect();

    /// Every clock is set forward, which is true once most agree.
    private void pass(Duration time) {
        for (int node = 0; node < 2; node++) world.node(node).machine().clock().jumpWall(time.toMillis());
        world.world.runFor(30 * SECOND);
    }

    private Frame reserve(String topic, String change) {
        var fields = Fields.builder()
                .add("topic", topic)
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", 2)
                .add("writeQueueNums", 2)
                .add("perm", 6)
                .add("topicFilterType", "SINGLE_TAG")
                .add("attributes", change)
                .build();
        return world.ask(world.leader(), line, RequestCode.UPDATE_AND_CREATE_TOPIC, fields);
    }

    private long minOffset(ConsumerWorld.Node node, String topic) {
        var fields = Fields.builder().add("topic", topic).build();
        var answer = world.ask(node, line, RequestCode.GET_TOPIC_STATS_INFO, fields);
        var range = TopicStats.fromJson(Json.read(answer.body())).queues().get(new MessageQueue(topic, "broker-a", 0));
        if (range == null) throw new AssertionError("queue 0 of " + topic + " is not told of");
        return range.minOffset();
    }

    private void assertBegins(String topic, long offset) {
        for (int node = 0; node < 2; node++)
            assertThat(minOffset(world.node(node), topic))
                    .as("%s on node %d", topic, node)
                    .isEqualTo(offset);
    }

    @Test
    void no_replica_serves_messages_beyond_the_topics_retention_also_after_a_restart() {
        assertThat(reserve("logs", "+reserve.time=1").code()).isZero();
        world.createTopic("plain", 1);
        for (var topic : new String[] {"logs", "plain"}) {
            world.send(topic, 0, "first", "KEYS\u0001order\u0002");
            world.send(topic, 0, "second");
        }
        pass(Duration.ofMinutes(58));
        assertBegins("logs", 0);
        world.send("logs", 0, "third");
        pass(Duration.ofMinutes(2));
        for (int round = 0; round < 2; round++) {
            assertBegins("logs", 2);
            assertBegins("plain", 0);
            for (int node = 0; node < 2; node++) {
                world.node(node).kill();
                world.node(node).start();
            }
            world.world.runFor(10 * SECOND);
        }
        assertThat(byKey("logs").code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(byKey("plain").code()).isZero();
    }

    private Frame byKey(String topic) {
        var fields = Fields.builder()
                .add("topic", topic)
                .add("key", "order")
                .add("maxNum", 32)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE)
                .build();
        return world.ask(world.leader(), line, RequestCode.QUERY_MESSAGE, fields);
    }

    @Test
    void expired_messages_stay_hidden_when_the_topics_retention_is_removed() {
        assertThat(reserve("logs", "+reserve.time=1").code()).isZero();
        world.send("logs", 0, "old");
        pass(Duration.ofHours(1));
        assertBegins("logs", 1);
        assertThat(reserve("logs", "-reserve.time").code()).isZero();
        world.send("logs", 0, "new");
        pass(Duration.ofHours(1));
        assertBegins("logs", 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void messages_dated_in_the_future_expire_with_later_ones(int aheadDays) {
        assertThat(reserve("logs", "+reserve.time=1").code()).isZero();
        pass(Duration.ofDays(aheadDays));
        for (int i = 0; i < 3; i++) world.send("logs", 0, "ahead");
        pass(Duration.ofDays(-aheadDays));
        for (int i = 0; i < 4; i++) world.send("logs", 0, "correct");
        pass(Duration.ofMinutes(55));
        assertBegins("logs", 0);

        world.send("logs", 0, "fresh");
        pass(Duration.ofMinutes(10));

        assertBegins("logs", 7);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void a_message_dated_too_early_does_not_expire_those_of_another_queue(int behindDays) {
        assertThat(reserve("logs", "+reserve.time=1").code()).isZero();
        world.send("logs", 0, "correct");
        pass(Duration.ofDays(-behindDays));
        world.send("logs", 1, "behind");
        pass(Duration.ofDays(behindDays));
        pass(Duration.ofMinutes(55));
        assertBegins("logs", 0);

        pass(Duration.ofMinutes(10));

        assertBegins("logs", 1);
    }

    @Test
    void a_topic_retention_is_rejected_until_the_upgrade_is_finished() {
        var old = ConsumerWorld.ofOldVersion(ReplicationMode.SYNC, 2);
        var fields = Fields.builder()
                .add("topic", "logs")
                .add("readQueueNums", 1)
                .add("writeQueueNums", 1)
                .add("perm", 6)
                .add("attributes", "+reserve.time=1")
                .build();
        var rejected = old.ask(old.leader(), old.connect(), RequestCode.UPDATE_AND_CREATE_TOPIC, fields);
        assertThat(rejected.code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
        assertThat(rejected.remark()).contains("their own retention period need feature level 3");
    }
}
