// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.bench.Topics;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.ReadBack;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.tools.cli.Connections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// A burst of asynchronous sends. It has the shared cluster to itself, because it would delay other tests' requests.
@Isolated
final class BurstTest {
    private static final int MESSAGES = 20_000;

    @Test
    void no_node_exits_and_every_acknowledged_message_of_a_burst_is_stored() throws Exception {
        var topic = Clients.unique("burst");
        var outcomes = new Outcomes(new ConcurrentHashMap<>(), new CountDownLatch(MESSAGES));
        // One queue, so that one leader has all sends in flight.
        var queue = new MessageQueue(topic, SharedCluster.plan().firstBrokerName(), 0);
        Topics.create(Connections.admin(SharedCluster.namesrv()), topic, 1);
        try (var clients = new Clients(SharedCluster.namesrv())) {
            var producer = clients.producer();
            producer.send(new Message(topic, "before".getBytes(UTF_8)), queue);
            for (int i = 0; i < MESSAGES; i++) {
                var body = "message " + i;
                producer.send(new Message(topic, body.getBytes(UTF_8)), queue, outcomes.callbackFor(body));
            }
            assertThat(outcomes.pending.await(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }
        assertThat(SharedCluster.exitedNodes()).isEmpty();
        assertThat(outcomes.acknowledged).isNotEmpty();
        var stored = storedBodies(queue);
        assertThat(outcomes.acknowledged.entrySet())
                .filteredOn(sent -> !sent.getKey().equals(stored.get(sent.getValue())))
                .as("lost")
                .isEmpty();
    }

    /// The bodies in that queue, by offset.
    private static Map<Long, String> storedBodies(MessageQueue queue) throws Exception {
        var leader = Connections.admin(SharedCluster.namesrv()).leaders().get(queue.getBrokerName());
        var stored = new HashMap<Long, String>();
        try (var reader = new ReadBack()) {
            reader.read(
                    new ReadBack.Replica("the leader", "", String.valueOf(leader)),
                    new QueueName(queue.getTopic(), queue.getBrokerName(), queue.getQueueId()),
                    0,
                    (_, offset, body) -> stored.put(offset, new String(body, UTF_8)));
        }
        return stored;
    }

    /// `acknowledged`: the offsets by body. Other sends may be busy or time out.
    private record Outcomes(Map<String, Long> acknowledged, CountDownLatch pending) {
        SendCallback callbackFor(String body) {
            return new SendCallback() {
                @Override
                public void onSuccess(SendResult result) {
                    if (result.getSendStatus() == SendStatus.SEND_OK) acknowledged.put(body, result.getQueueOffset());
                    pending.countDown();
                }

                @Override
                public void onException(Throwable thrown) {
                    pending.countDown();
                }
            };
        }
    }
}
