// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One node becomes 3, 5 and 7, one dies for good, and 5 and 3 remain, while an official producer and consumer run.
@Tag("long")
final class OneToSevenTest {
    /// The messages are large enough to outweigh the metadata in the first broker name's log.
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(5), 2_000, OptionalInt.empty());
    /// Their copies divide within 10 % among five nodes, and evenly among seven.
    private static final int BROKER_NAMES = 15;

    private final List<String> nodes = new ArrayList<>(List.of("n0"));
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();

    @Test
    void no_send_fails_nothing_is_lost_and_the_nodes_share_the_messages() throws Exception {

        try (var cluster = TestCluster.of(ClusterMode.RAFT, 1)
                        .brokerNames(ClusterShape.SHARDS_OF_ANY_SIZE)
                        .growing()
                        .start();
                var clients = new Clients(cluster.namesrv())) {

            addBrokerNames(cluster);
            cluster.createTopic("growing", 2);
            consume(clients);
            try (var traffic = cluster.send("growing", PACE)) {
                for (int step = 0; step < 3; step++) {
                    addTwo(cluster);
                    requireEven(cluster, traffic);
                }
                cluster.kill("n5");

                Sends.awaitMore(traffic);
                remove(cluster, "n5", "n6");
                requireEven(cluster, traffic);
                remove(cluster, "n1", "n4");
                requireEven(cluster, traffic);
                traffic.stop();
                Sends.requireNoneFailed(traffic, PACE.threads() - 1);
                cluster.requireSound("growing", traffic.acknowledged(), "n0", "n2", "n3");
                requireConsumed(traffic);
                System.out.println(traffic.describe());
            }
        }
    }

    private static List<String> names() {
        return IntStream.range(0, BROKER_NAMES)
                .mapToObj(number -> "broker-" + (char) ('a' + number))
                .toList();
    }

    /// Before the first message, so that all logs are equally long.
    private static void addBrokerNames(TestCluster cluster) throws Exception {
        for (var name : names())
            assertThat(cluster.trijetHere("broker", "add", name)).startsWith("0 ");
        Awaitility.await("producers may know all")
                .atMost(Duration.ofMinutes(2))
                .until(() -> !cluster.get("n0", "/v1/broker-names").toString().contains("readable"));
    }

    private void consume(Clients clients) throws Exception {
        var consumer = clients.pushConsumer("readers");
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("growing", "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (batch, _) -> {
            for (var message : batch) consumed.add(message.getKeys());
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    private void addTwo(TestCluster cluster) throws Exception {
        var added = cluster.add(2);
        for (var name : added) cluster.launch(name);
        assertThat(cluster.trijetHere("node", "add", cluster.at(added.getFirst()), cluster.at(added.getLast())))
                .startsWith("0 ");
        for (var name : added) cluster.awaitReady(name);
        nodes.addAll(added);
    }

    private void remove(TestCluster cluster, String one, String other) throws Exception {
        assertThat(cluster.trijetHere("node", "remove", one, other)).startsWith("0 ");
        for (var name : List.of(one, other)) cluster.kill(name);
        nodes.removeAll(List.of(one, other));
    }

    /// Each broker name takes messages, and each node's logs are within 10 % of the average.
    private void requireEven(TestCluster cluster, SendingApplication traffic) {
        Sends.awaitMore(traffic, names());
        Awaitility.await("even logs on " + nodes).atMost(TestCluster.PATIENCE).untilAsserted(() -> {
            var sizes = new ArrayList<Long>();
            for (var name : nodes)
                sizes.add(cluster.replications(name).stream()
                        .mapToLong(log -> log.end() - log.start())
                        .sum());
            long average = sizes.stream().mapToLong(Long::longValue).sum() / sizes.size();
            assertThat(sizes).allSatisfy(size -> assertThat(size).isCloseTo(average, withinPercentage(10)));
        });
    }

    private void requireConsumed(SendingApplication traffic) {
        var keys = traffic.sent().stream()
                .filter(SentMessage::isAcknowledged)
                .map(one -> one.id().toString())
                .toList();
        Awaitility.await("every acknowledged message to be consumed")
                .atMost(TestCluster.PATIENCE)
                .until(() -> consumed.containsAll(keys));
    }
}
