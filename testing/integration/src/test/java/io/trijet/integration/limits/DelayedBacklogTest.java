// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.limits.FillingClient.createGroups;
import static io.trijet.integration.limits.FillingClient.createTopic;
import static io.trijet.integration.limits.FillingClient.pull;
import static io.trijet.integration.limits.FillingClient.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The default limits of delayed messages, on a `raft` cluster of one node: each further replica would index
/// another ten million messages.
@Tag("long")
@Tag("patient")
final class DelayedBacklogTest {
    private static final int MAX_PENDING = 10_000_000;
    private static final Duration MAX_DELAY = Duration.ofDays(3);
    private static final Duration SOON = Duration.ofMillis(100);

    @Test
    @Tag("limit:max-delay")
    @Tag("limit:max-delayed-messages")
    void ten_million_messages_wait_for_72_hours_while_retries_are_delivered() throws Exception {
        var optimizing = Programs.node(DefaultCluster.OPTIMIZING);
        var setup = TestCluster.of(ClusterMode.RAFT, 1).patient().brokerNames(1).startedBy(optimizing);
        try (var cluster = DefaultCluster.start(setup);
                var client = new FillingClient(cluster.leader().broker())) {
            client.requireAccepted(createTopic("T", 1));
            client.requireAccepted(createGroups(List.of("G")));
            client.requireRejected(send("T", MAX_DELAY.plusMillis(1)), ResponseCode.MESSAGE_ILLEGAL, "max-delay = ");
            var oldest = client.field(send("T", MAX_DELAY), "recallHandle");
            client.requireAccepted(MAX_PENDING - 1, send("T", MAX_DELAY));
            awaitPending(cluster, MAX_PENDING);

            client.requireRejected(send("T", SOON), ResponseCode.SYSTEM_ERROR, "max-delayed-messages = 10000000");
            requireDelivered(client, Names.retryTopic("G"));

            client.requireAccepted(request(RequestCode.RECALL_MESSAGE, "topic", "T", "recallHandle", oldest));
            awaitPending(cluster, MAX_PENDING - 1);
            requireDelivered(client, "T");
            assertThat(client.call(pull("G", "T", 0, 1)).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
            cluster.requireUnharmed();
        }
    }

    private static void requireDelivered(FillingClient client, String topic) throws IOException {
        client.requireAccepted(send(topic, SOON));
        TestCluster.await("a delivery to " + topic).untilAsserted(() -> client.requireAccepted(pull("G", topic, 0, 0)));
    }

    private static void awaitPending(DefaultCluster cluster, int count) {
        TestCluster.await("pending messages")
                .untilAsserted(() -> assertThat(cluster.metric(cluster.leader(), "trijet_broker_delayed_pending"))
                        .isEqualTo(count));
    }

    private static Frame send(String topic, Duration delay) {
        var send = RawClient.send(topic, 0, new byte[1]);
        var properties = MessageProperties.NONE.with(PropertyNames.TIMER_DELAY_MILLIS, Long.toString(delay.toMillis()));
        var fields = Fields.builder();
        send.fields().forEach((name, value) -> fields.add(name, name.equals("i") ? properties.encodedText() : value));
        return send.withFields(fields.build());
    }
}
