// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.BatchAck;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.message.MessageWriter;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// How much of the log a request takes that names a topic which cannot exist.
final class LoggedNamesTest {
    private static final String TOO_LONG = "x".repeat(20_000);
    private static final int COUNT = 1024;

    @Test
    void acknowledgements_that_exceed_a_record_take_several() {
        assertThat(logEndAfterAcknowledging("€".repeat(255))).isGreaterThan(COUNT * 2L * 3 * 255);
    }

    @Test
    void acknowledgements_with_too_long_a_name_are_not_logged() {
        assertThat(logEndAfterAcknowledging(TOO_LONG)).isLessThan(TOO_LONG.length());
    }

    @Test
    void no_broker_name_logs_the_deletion_of_too_long_a_name() {
        var cluster =
                new TestCluster(ReplicationMode.RAFT, 3, List.of("broker-a", "broker-b"), UnaryOperator.identity());
        cluster.start();
        for (int shard = 0; shard < 2; shard++) {
            var client = new TestClient(cluster, cluster.node(1), shard);
            var deleted = client.ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", TOO_LONG));
            var send = TestClient.sendFields("T", 0, MessageProperties.NONE);

            assertThat(deleted.code()).isZero();
            assertThat(position(client.ask(RequestCode.SEND_MESSAGE_V2, send, TestClient.bytes("m"))
                            .fields()))
                    .isLessThan(TOO_LONG.length());
        }
    }

    /// Acknowledges messages below the group's offset, which count as repetitions, in a log with segments of 1 MiB.
    private static long logEndAfterAcknowledging(String name) {
        var world = ConsumerWorld.single();
        var all = new BitSet();
        all.set(0, COUNT);
        var batch = new BatchAck(ConsumerWorld.SHARD, List.of(new BatchAck.Entry(name, name, 0, -COUNT, 1, all)));
        var answer =
                world.ask(world.leader(), world.connect(), RequestCode.BATCH_ACK_MESSAGE, Fields.NONE, batch.encode());
        assertThat(answer.code()).isZero();
        return position(world.send("T", 0, "m").fields());
    }

    private static long position(Fields sent) {
        return MessageWriter.position(
                MessageId.parse(String.valueOf(sent.get("msgId"))).physicalOffset());
    }
}
