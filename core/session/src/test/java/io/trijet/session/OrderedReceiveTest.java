// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.BROKER;
import static io.trijet.session.TestClient.GROUP;
import static io.trijet.session.TestClient.shown;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.TelemetryCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The receives of an ordered group, on a topic with several queues on each of two broker names.
final class OrderedReceiveTest {
    private static final String TOPIC = "keys";

    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster(List.of(BROKER, "broker-b"));

    OrderedReceiveTest() throws IOException {
        cluster.createTopic(TOPIC, 4, "+message.type=FIFO");
        cluster.createGroup(GROUP, "{\"consumeMessageOrderly\":true}");
    }

    private static ReceiveMessageRequest.Builder receiving(String brokerName, String attemptId) {
        var request = TestClient.receiving(TOPIC).setAttemptId(attemptId);
        request.getMessageQueueBuilder().getBrokerBuilder().setName(brokerName);
        return request;
    }

    @ParameterizedTest
    @ValueSource(strings = {BROKER, "broker-b"})
    void a_receive_that_is_repeated_at_another_node_gets_its_messages_although_other_queues_have_some(String name) {
        var first = new TestClient(cluster, 0, "worker");
        for (int i = 0; i < 40; i++) {
            var key = "key" + i;
            first.send(TOPIC, system -> system.setMessageGroup(key));
        }
        var lost = shown(first.receive(receiving(name, "lost")));
        assertThat(lost).isNotEmpty();

        var second = new TestClient(cluster, 1, "worker");

        assertThat(shown(second.receive(receiving(name, "lost")))).isEqualTo(lost);
        assertThat(shown(second.receive(receiving(name, "next")))).isNotEmpty().doesNotContainAnyElementsOf(lost);
    }

    @ParameterizedTest
    @CsvSource({"GO, workers, 1", "GO, unordered, 32", "JAVA, workers, 32"})
    void only_the_go_client_of_an_ordered_group_receives_single_messages(String language, String group, int batchSize) {
        var client = new TestClient(cluster, 0, Map.of("x-mq-client-id", "worker", "x-mq-language", language));
        var wanted = TestClient.consumer(ClientType.PUSH_CONSUMER);
        wanted.getSubscriptionBuilder().setGroup(TestClient.named(group));

        var settings = client.stream(wanted)
                .received(TelemetryCommand.class)
                .getFirst()
                .getSettings();

        assertThat(settings.getSubscription().getReceiveBatchSize()).isEqualTo(batchSize);
    }
}
