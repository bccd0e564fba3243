// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageProperties;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Collections;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// A batch is one record, however many messages it has. The most costly ones cause no election.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LargestBatchTest {
    private final DefaultCluster cluster;

    LargestBatchTest() throws Exception {
        cluster = DefaultCluster.start(TestCluster.raft().brokerNames(1));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private Frame send(String topic, int count, String properties) throws Exception {
        var part = new BatchBody.Part(0, MemorySegment.ofArray(new byte[1]), MessageProperties.ofEncoded(properties));
        var send = RawClient.send(
                topic, 0, BatchBody.encode(Collections.nCopies(count, part)).toArray(ValueLayout.JAVA_BYTE));
        try (var client = cluster.connect()) {
            return client.call(send.withFields(
                    Fields.builder().addAll(send.fields()).add("m", true).build()));
        }
    }

    private void requireStored(String topic, int count, String properties) throws Exception {
        var response = send(topic, count, properties);
        assertThat(response.code()).as(response.remark()).isZero();
        assertThat(String.valueOf(response.fields().get("msgId")).split(",", -1))
                .hasSize(count);
        cluster.requireUnharmed();
        var end = RawClient.request(RequestCode.GET_MAX_OFFSET, new byte[0], "topic", topic, "queueId", "0");
        try (var client = cluster.connect()) {
            TestCluster.await("all messages in the queue")
                    .until(() -> Integer.toString(count)
                            .equals(client.call(end).fields().get("offset")));
        }
    }

    @Test
    @Tag("limit:batch-messages")
    void a_batch_has_65536_messages() throws Exception {
        cluster.nodes().createTopic("messages", 1);
        assertThat(send("messages", 65_537, "").remark()).contains("more than 65536 messages");
        requireStored("messages", 65_536, "");
    }

    @Test
    void a_batch_has_160000_keys() throws Exception {
        cluster.nodes().createTopic("keys", 1);
        var keys = "KEYS\u0001" + "k ".repeat(10_000);
        for (int count : new int[] {17, 200})
            assertThat(send("keys", count, keys).remark()).contains("keys; send smaller batches");
        requireStored("keys", 16, keys);
    }

    @Test
    void properties_without_values_cause_no_election() throws Exception {
        cluster.nodes().createTopic("properties", 1);
        requireStored("properties", 16, "\u0002".repeat(32_000));
    }
}
