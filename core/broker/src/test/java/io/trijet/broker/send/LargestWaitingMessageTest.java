// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.messages;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.TransactionRequest.DecideTransaction;
import io.trijet.protocol.TransactionRequest.Stage;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FlushMode;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.record.RecordLayout;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Delayed and half messages that nearly fill a record, and grow when their wait ends.
final class LargestWaitingMessageTest {
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final String LONG_TOPIC = "t".repeat(96);
    private static final String HALF = "TRAN_MSG\u0001true\u0002PGROUP\u0001producers\u0002";

    private final ConsumerWorld world = ConsumerWorld.single();

    @ParameterizedTest
    @ValueSource(ints = {1, 127})
    void a_delayed_message_is_delivered(int topicCharacters) {
        var topic = "t".repeat(topicCharacters);
        sendLargest(topic, "DELAY\u00011\u0002");

        world.settle();

        assertThat(pull(topic))
                .singleElement()
                .matches(message -> message.properties().contains(PropertyNames.REAL_TOPIC));
    }

    @Test
    void an_undecided_transaction_is_given_up() {
        sendLargest("T", HALF);

        world.world.runFor(2 * 3600 * SECOND);

        assertThat(count(Names.TRANSACTION_CHECK_TOPIC)).isOne();
    }

    @Test
    void a_delayed_message_that_fills_its_record_is_delivered() {
        fillRecord("DELAY\u00014\u0002");
        world.world.runFor(40 * SECOND);
        assertThat(count(LONG_TOPIC)).isOne();
    }

    @Test
    void a_half_message_that_fills_its_record_is_given_up() {
        fillRecord(HALF);
        world.world.runFor(2 * 3600 * SECOND);
        assertThat(count(Names.TRANSACTION_CHECK_TOPIC)).isOne();
    }

    @Test
    void an_operator_commits_a_half_message_that_fills_its_record() {
        var id = Objects.requireNonNull(
                fillRecord(HALF + "UNIQ_KEY\u0001id\u0002").fields().get("msgId"));
        long position = Long.parseLong(id.substring(16), 16);
        var commit = new DecideTransaction(LONG_TOPIC, "id", Stage.UNDECIDED, position, true, 0);
        var answer = world.ask(world.leader(), world.connect(), RequestCode.DECIDE_TRANSACTION, commit.fields());
        assertThat(answer.code()).as(answer.remark()).isZero();
        world.world.runFor(5 * SECOND);
        assertThat(count(LONG_TOPIC)).isOne();
    }

    /// Stores a message without room to grow, as earlier versions did, by lowering the record size after the send.
    private Frame fillRecord(String properties) {
        world.createTopic(LONG_TOPIC, 1);
        var sizes = Pattern.compile("[0-9]+")
                .matcher(String.valueOf(
                        send(LONG_TOPIC, SEGMENT_BYTES, properties).remark()))
                .results()
                .map(found -> Integer.parseInt(found.group()))
                .toList();
        int maxBytes = sizes.getLast();
        var sent = send(LONG_TOPIC, SEGMENT_BYTES - sizes.getFirst() + maxBytes, properties);
        assertThat(sent.code()).isZero();
        var storage = new StorageConfig(
                SEGMENT_BYTES, RecordLayout.HEADER_BYTES + maxBytes, SEGMENT_BYTES, 0, Duration.ofMillis(100), false);
        world.leader().restartWith(_ -> NodeConfig.Settings.defaults(storage, FlushMode.SYNC));
        world.settle();
        return sent;
    }

    private void sendLargest(String topic, String properties) {
        world.createTopic(topic, 1);
        int bytes = SEGMENT_BYTES;
        while (send(topic, bytes, properties).code() == ResponseCode.MESSAGE_ILLEGAL) bytes -= 16;
        assertThat(bytes).isBetween(SEGMENT_BYTES - 1024, SEGMENT_BYTES - 1);
    }

    private Frame send(String topic, int bytes, String properties) {
        var line = world.connect();
        int sent = world.postSend(world.leader(), line, topic, 0, "x".repeat(bytes), properties);
        world.world.runUntil(() -> line.answer(sent).isPresent(), 10 * SECOND);
        return line.answer(sent).orElseThrow();
    }

    private int count(String topic) {
        return pull(topic).size();
    }

    private List<StoredMessage> pull(String topic) {
        var pull = ConsumerWorld.pull("g", topic, 0, 0, 4, 0, "*", 1);
        return messages(world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull));
    }
}
