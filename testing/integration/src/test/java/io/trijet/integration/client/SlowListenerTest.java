// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static io.trijet.integration.client.GrpcClients.body;
import static io.trijet.integration.client.GrpcClients.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Official Java push consumers whose listeners work for longer than a message's first invisible time and its first
/// renewal together. Each client picks its nodes at random, so there are several.
@Tag("long")
@Tag("patient")
final class SlowListenerTest {
    private static final Duration WORK = Duration.ofSeconds(85);
    private static final int CONSUMERS = 4;
    private static final int MESSAGES = 12;

    private final String topic = Clients.unique("slow");
    private final String group = Clients.unique("cg");
    private final ConcurrentLinkedQueue<String> deliveries = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<ConsumeResult> workDone = new CompletableFuture<>();

    @Test
    void each_message_is_delivered_once() throws Exception {
        assertThat(MqAdmin.run(SharedCluster.namesrv(), "updatetopic -t " + topic + " -c DefaultCluster"))
                .contains("success");
        try (var clients = new GrpcClients(SharedCluster.grpcEndpoints(), true)) {
            try {
                deliverSlowly(clients);
            } finally {
                workDone.complete(ConsumeResult.SUCCESS);
            }
        }
        assertThat(deliveries)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, MESSAGES).mapToObj(i -> "m" + i).toList());
    }

    private void deliverSlowly(GrpcClients clients) throws Exception {
        for (int i = 0; i < CONSUMERS; i++)
            clients.pushConsumer(group, topic, message -> {
                deliveries.add(body(message));
                return workDone.join();
            });
        var producer = clients.producer(topic, _ -> TransactionResolution.COMMIT);
        for (int i = 0; i < MESSAGES; i++) producer.send(message(topic, "m" + i).build());
        Awaitility.await().atMost(TestCluster.PATIENCE).until(() -> deliveries.size() >= MESSAGES);
        Awaitility.await()
                .during(WORK)
                .atMost(WORK.plusSeconds(10))
                .failFast("a message was delivered again", () -> deliveries.size() > MESSAGES)
                .until(() -> deliveries.size() == MESSAGES);
    }
}
