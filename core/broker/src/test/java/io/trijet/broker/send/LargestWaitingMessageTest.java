// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.messages;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Names;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Delayed and half messages that nearly fill a record, and grow when their wait ends.
final class LargestWaitingMessageTest {
    private static final int SEGMENT_BYTES = 1 << 20;

    private final ConsumerWorld world = ConsumerWorld.single();

    @ParameterizedTest
    @ValueSource(ints = {1, 127})
    void a_delayed_message_is_delivered(int topicCharacters) {
        var topic = "t".repeat(topicCharacters);
        sendLargest(topic, "DELAY\u00011\u0002");

        world.settle();

        assertThat(count(topic)).isOne();
    }

    @Test
    void an_undecided_transaction_is_given_up() {
        sendLargest("T", "TRAN_MSG\u0001true\u0002PGROUP\u0001producers\u0002");

        world.world.runFor(2 * 3600 * SECOND);

        assertThat(count(Names.TRANSACTION_CHECK_TOPIC)).isOne();
    }

    private void sendLargest(String topic, String properties) {
        world.createTopic(topic, 1);
        int bytes = SEGMENT_BYTES;
        while (send(topic, bytes, properties) == ResponseCode.MESSAGE_ILLEGAL) bytes -= 16;
        assertThat(bytes).isBetween(SEGMENT_BYTES - 1024, SEGMENT_BYTES - 1);
    }

    private int send(String topic, int bytes, String properties) {
        var line = world.connect();
        int sent = world.postSend(world.leader(), line, topic, 0, "x".repeat(bytes), properties);
        world.world.runUntil(() -> line.answer(sent).isPresent(), 10 * SECOND);
        return line.answer(sent).orElseThrow().code();
    }

    private int count(String topic) {
        var pull = ConsumerWorld.pull("g", topic, 0, 0, 4, 0, "*", 1);
        return messages(world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull))
                .size();
    }
}
