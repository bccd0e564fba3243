// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import static io.trijet.broker.ConsumerWorld.messages;
import static io.trijet.broker.ConsumerWorld.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.protocol.message.StoredMessage;
import java.util.List;

/// A consumer of one group that pops at the leader of a `ConsumerWorld`.
record PoppingClient(ConsumerWorld world, ClientLine line, String group) {
    static final long INVISIBLE_MILLIS = 10_000;

    PoppingClient(ConsumerWorld world, String group) {
        this(world, world.connect(), group);
    }

    /// A pop that does not wait.
    Fields.Builder request(String topic) {
        return Fields.builder()
                .add("consumerGroup", group)
                .add("topic", topic)
                .add("queueId", -1)
                .add("maxMsgNums", 32)
                .add("invisibleTime", INVISIBLE_MILLIS)
                .add("pollTime", 0);
    }

    Frame ask(int code, Fields.Builder fields) {
        return world.ask(world.leader(), line, code, fields.build());
    }

    Frame pop(Fields.Builder request) {
        return ask(RequestCode.POP_MESSAGE, request);
    }

    int post(Fields.Builder request) {
        return world.post(world.leader(), line, RequestCode.POP_MESSAGE, request.build());
    }

    List<String> popBodies(String topic) {
        return ConsumerWorld.bodies(pop(request(topic)));
    }

    Frame acknowledge(Frame popped, StoredMessage message) {
        return ask(RequestCode.ACK_MESSAGE, acknowledgement(popped, message));
    }

    /// Names the message as clients do: by the topic and queue that it says it is of.
    Fields.Builder acknowledgement(Frame popped, StoredMessage message) {

        long offset = message.queueOffset();
        var handle = new ReceiptHandle(
                offset, number(popped, "popTime"), INVISIBLE_MILLIS, ConsumerWorld.SHARD, message.queueId(), offset);
        return Fields.builder()
                .add("consumerGroup", group)
                .add("topic", message.topic())
                .add("queueId", message.queueId())
                .add("offset", offset)
                .add("extraInfo", handle.write());
    }

    void acknowledgeAll(Frame popped) {
        for (var message : messages(popped))
            assertThat(acknowledge(popped, message).code()).isZero();
    }

    /// Creates or changes the group. `settings` are members of a JSON object.
    void configure(String settings) {
        var body = ConsumerWorld.bytes("{\"groupName\":\"" + group + "\"," + settings + "}");
        var answer =
                world.ask(world.leader(), line, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, body);
        assertThat(answer.code()).isZero();
    }

    long lag(String topic) {
        var answer = ask(
                RequestCode.GET_CONSUME_STATS,
                Fields.builder().add("consumerGroup", group).add("topic", topic));
        return ConsumeStats.fromJson(Json.read(answer.body())).queues().values().stream()
                .mapToLong(progress -> progress.brokerOffset() - progress.consumerOffset())
                .sum();
    }

    /// Lets the invisible time of all popped messages pass.
    void fail() {
        world.world.runFor((INVISIBLE_MILLIS + 500) * ConsumerWorld.MILLI);
    }
}
