// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.bodies;
import static io.trijet.broker.ConsumerWorld.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.replication.ReplicationMode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What RocketMQ's tools and our own see of a popped message that is being retried. The first of three messages is
/// popped twice, and the third not at all.
final class RetriedProgressTest {
    private static final long INVISIBLE_MILLIS = 10_000;
    private static final String RETRY = "%RETRY%g";

    private final ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits);
    private final ClientLine consumer = world.connect();

    RetriedProgressTest() {
        world.createTopic("T", 1);
        world.heartbeat(world.leader(), consumer, "c1", "g", "T", "*");
        world.send("T", 0, "failing");
        world.send("T", 0, "second");
        world.send("T", 0, "waiting");
    }

    @Test
    void rocketmq_tools_see_a_failing_message_in_the_retry_topic_once_a_later_one_is_acknowledged() {
        acknowledgeSecond(pop(2));
        popAgain("failing");

        assertThat(shown(stats(""))).containsExactly("0 of 1", "2 of 3");
        assertThat(shown(stats("T"))).containsExactly("2 of 3");
        assertThat(shown(stats(RETRY))).containsExactly("0 of 1");
    }

    @Test
    void our_tools_see_a_failing_message_as_lag_in_its_own_topic() {
        acknowledgeSecond(pop(2));
        popAgain("failing");

        assertThat(ConsumeStats.fromJson(stats("")).queues().values())
                .map(queue -> queue.consumerOffset() + " of " + queue.brokerOffset() + " from " + queue.oldestOffset())
                .containsExactly("0 of 0 from 0", "1 of 3 from 0");
    }

    @Test
    void a_queue_in_which_everything_fails_keeps_its_lag() {
        pop(2);
        popAgain("failing", "second");

        assertThat(shown(stats(""))).containsExactly("0 of 0", "0 of 3");
    }

    @Test
    void a_failing_message_of_an_ordered_group_is_shown_in_its_own_topic() {
        acknowledgeSecond(pop(2));
        popAgain("failing");
        var ordered = ConsumerWorld.bytes("{\"groupName\":\"g\",\"consumeMessageOrderly\":true}");
        world.ask(world.leader(), consumer, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, ordered);

        assertThat(shown(stats(""))).containsExactly("0 of 0", "1 of 3");
    }

    private Frame pop(int count) {
        var fields = Fields.builder()
                .add("consumerGroup", "g")
                .add("topic", "T")
                .add("queueId", -1)
                .add("maxMsgNums", count)
                .add("invisibleTime", INVISIBLE_MILLIS)
                .add("pollTime", 0)
                .add("bornTime", 0)
                .add("initMode", 0);
        return world.ask(world.leader(), consumer, RequestCode.POP_MESSAGE, fields.build());
    }

    private void popAgain(String... expected) {
        world.world.runFor((INVISIBLE_MILLIS + 500) * MILLI);
        assertThat(bodies(pop(expected.length))).containsExactly(expected);
    }

    private void acknowledgeSecond(Frame popped) {
        var handle = new ReceiptHandle(1, number(popped, "popTime"), INVISIBLE_MILLIS, ConsumerWorld.SHARD, 0, 1);
        var fields = Fields.of(
                "consumerGroup", "g", "topic", "T", "queueId", "0", "offset", "1", "extraInfo", handle.write());
        assertThat(world.ask(world.leader(), consumer, RequestCode.ACK_MESSAGE, fields)
                        .code())
                .isZero();
    }

    private JsonValue stats(String topic) {
        var fields = Fields.builder().add("consumerGroup", "g");
        if (!topic.isEmpty()) fields.add("topic", topic);
        return Json.read(world.ask(world.leader(), consumer, RequestCode.GET_CONSUME_STATS, fields.build())
                .body());
    }

    /// The offset and the end of each queue as RocketMQ reads them, the retry topic first.
    private static List<String> shown(JsonValue stats) {
        var rows = new ArrayList<String>();
        for (var member : JsonObject.asObject("stats", stats)
                .object("offsetTable")
                .orElseThrow()
                .members()) {
            var row = JsonObject.asObject("row", member.value());
            rows.add(row.number("consumerOffset", -1) + " of " + row.number("brokerOffset", -1));
        }
        return rows;
    }
}
