// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster of a released version gets this one, node by node, under remoting consumers with default settings, on a
/// topic that retention has shortened. The released version gives a lite pull consumer no offset in an idle queue.
@Tag("long")
final class ConsumerUpgradeTest {
    private static final String TOPIC = "orders";
    private static final int FILLER_BYTES = 128 << 10;

    @TempDir
    private Path directory;

    private final Received pushed = new Received();
    private final Received polled = new Received();
    /// The bodies of the messages that were acknowledged after both groups had started.
    private final List<String> owed = new ArrayList<>();

    private int sentCount;

    private record Consumers(DefaultMQPushConsumer push, DefaultLitePullConsumer lite) {}

    @Test
    void consumers_that_are_restarted_after_the_upgrade_skip_nothing_in_their_idle_queues() throws Exception {
        var versions = new NodeVersions("56fc0ad9", directory);
        var setup = TestCluster.raft().with("segment-size", "256KiB").with("retention-size", "1MiB");
        try (var cluster = setup.startedBy(versions.command()).start();
                var clients = new Clients(cluster.namesrv())) {
            cluster.createTopic(TOPIC, 2);
            var producer = clients.producer();
            var queues = shorten(cluster, clients, producer);
            var busy = queues.getFirst();
            var consumers = start(clients);
            awaitStarted(consumers, producer, queues);

            versions.select(/* isCurrent= */ true);
            for (var node : cluster.plan().nodes()) {
                assertThat(cluster.trijetHere("node", "drain", node.name())).startsWith("0 ");
                cluster.kill(node.name());
                owed.add(send(producer, busy));
                cluster.bringBack();
            }
            assertThat(cluster.trijetHere("upgrade", "--finish")).startsWith("0 ");
            owed.add(send(producer, busy));
            awaitOwed(consumers);

            consumers.push.shutdown();
            consumers.lite.shutdown();
            for (var queue : queues) owed.add(send(producer, queue));
            awaitOwed(start(clients));
        }
    }

    /// Leaves each queue with a message, but without its first. Returns the queues.
    private List<MessageQueue> shorten(TestCluster cluster, Clients clients, DefaultMQProducer producer)
            throws Exception {
        cluster.createTopic("filler", 1);
        var queues = producer.fetchPublishMessageQueues(TOPIC);
        for (var queue : queues) send(producer, queue);
        // The client would compress anything else.
        var body = new byte[FILLER_BYTES];
        new Random(1).nextBytes(body);
        for (var queue : producer.fetchPublishMessageQueues("filler"))
            for (int i = 0; i < 12; i++) producer.send(new Message("filler", body), queue);
        var admin = clients.admin();
        for (var queue : queues) {
            TestCluster.await("retention to shorten " + queue).until(() -> admin.minOffset(queue) > 0);
            send(producer, queue);
        }
        return queues;
    }

    private Consumers start(Clients clients) throws Exception {
        var push = clients.pushConsumer("pushes");
        push.subscribe(TOPIC, "*");
        push.registerMessageListener(pushed.concurrently());
        push.start();
        var lite = clients.litePullConsumer("polls");
        lite.subscribe(TOPIC, "*");
        lite.start();
        return new Consumers(push, lite);
    }

    /// Sends to the first queue until both groups receive from it.
    private void awaitStarted(Consumers consumers, DefaultMQProducer producer, List<MessageQueue> queues)
            throws Exception {
        TestCluster.await("both groups to start").until(() -> {
            send(producer, queues.getFirst());
            polled.add(consumers.lite.poll(200));
            return !pushed.messages().isEmpty() && !polled.messages().isEmpty();
        });
        assertThat(consumers.lite.committed(queues.getLast()))
                .as("the offset in an idle queue")
                .isEqualTo(-1);
    }

    private void awaitOwed(Consumers consumers) {
        pushed.awaitBodies(owed);
        TestCluster.await("the lite pull consumer's messages").untilAsserted(() -> {
            polled.add(consumers.lite.poll(200));
            assertThat(polled.bodies()).containsAll(owed);
        });
    }

    /// Sends a message until it is acknowledged, and returns its body.
    private String send(DefaultMQProducer producer, MessageQueue queue) {
        var body = "m-" + sentCount++;
        TestCluster.await("a send to " + queue)
                .until(() -> producer.send(new Message(TOPIC, body.getBytes(UTF_8)), queue)
                                .getSendStatus()
                        == SendStatus.SEND_OK);
        return body;
    }
}
