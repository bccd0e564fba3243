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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A batch is one record, which the leader builds without yielding. On a starved machine that can outlast the default
/// election time-out, so this cluster has longer ones.
@Tag("long")
final class LargestBatchTest {
    private static final String TOPIC = "batches";

    private static Frame batch(int count) {
        var part = new BatchBody.Part(0, MemorySegment.ofArray(new byte[1]), MessageProperties.NONE);
        var send = RawClient.send(
                TOPIC, 0, BatchBody.encode(Collections.nCopies(count, part)).toArray(ValueLayout.JAVA_BYTE));
        return send.withFields(
                Fields.builder().addAll(send.fields()).add("m", true).build());
    }

    @Test
    @Tag("limit:batch-messages")
    void a_batch_has_65536_messages() throws Exception {
        try (var cluster =
                        DefaultCluster.start(TestCluster.raft().brokerNames(1).patient());
                var client = cluster.connect()) {
            cluster.nodes().createTopic(TOPIC, 1);

            assertThat(client.call(batch(65_537)).remark()).contains("more than 65536 messages");
            var response = client.call(batch(65_536));

            assertThat(response.code()).as(response.remark()).isZero();
            assertThat(String.valueOf(response.fields().get("msgId")).split(",", -1))
                    .hasSize(65_536);
            cluster.requireUnharmed();
            var end = RawClient.request(RequestCode.GET_MAX_OFFSET, new byte[0], "topic", TOPIC, "queueId", "0");
            TestCluster.await("all messages in the queue")
                    .until(() -> "65536".equals(client.call(end).fields().get("offset")));
        }
    }
}
