// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.RouteRefresh;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import io.trijet.integration.traffic.ServerLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `raft` under the unmodified official client: whatever happens to a node, nothing acknowledged is lost, and what
/// can go on goes on. One cluster of three groups for all tests; each leaves it whole.
@Tag("long")
final class RaftFailoverTest {
    private static final String BROKER_NAME = "broker-a";
    private static final int SHARDS = 3;
    private static final int QUEUES = 4;
    /// For a send to a leader that sleeps.
    private static final Duration UNTIL_IT_WAKES = Duration.ofSeconds(30);
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(4, Duration.ofMillis(5), OptionalInt.empty());
    /// A node that is stopped in order waits until clients have looked at their routes.
    private static final SendingApplication.Pace LOOKING_OFTEN =
            new SendingApplication.Pace(PACE.threads(), PACE.pause(), OptionalInt.of(1_000));

    private static TestCluster cluster;

    private final String topic = Clients.unique("raft");

    @BeforeAll
    static void start() throws Exception {
        // Clients must get through a failover with the routes that they have.
        cluster =
                TestCluster.raft().onServers().refreshing(RouteRefresh.DEFAULT).start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createTopic() throws Exception {
        cluster.createTopic(topic, QUEUES);
    }

    @AfterEach
    void bringBack() throws Exception {
        cluster.bringBack();
    }

    @Test
    void a_killed_leader_costs_no_send() throws Exception {
        var load = ServerLoad.on(cluster);
        try (var traffic = cluster.send(topic, PACE)) {
            Sends.awaitFromEach(traffic, cluster.plan().brokerNames());
            load.during(() -> {
                cluster.killLeader(BROKER_NAME);
                Sends.awaitMore(traffic);
            });
            cluster.bringBack();
            Sends.awaitMore(traffic, BROKER_NAME);
            traffic.stop();
            Sends.requireNoneFailed(traffic, PACE.threads() - 1);
            cluster.bringBack();
            cluster.requireSound(topic, traffic.acknowledged());
            load.requireSound();
        }
    }

    @Test
    void all_nodes_are_restarted_one_by_one_and_sends_go_on() throws Exception {
        var load = ServerLoad.on(cluster);
        try (var traffic = cluster.send(topic, LOOKING_OFTEN)) {
            Sends.awaitFromEach(traffic, cluster.plan().brokerNames());
            load.during(cluster::restartAll);
            Sends.awaitMore(traffic);
            traffic.stop();
            Sends.requireNoneFailed(traffic, PACE.threads());
            cluster.bringBack();
            cluster.requireSound(topic, traffic.acknowledged());
            load.requireSound();
        }
    }

    @Test
    void a_node_with_an_empty_disk_copies_the_log_and_counts_towards_the_majority() throws Exception {
        var nodes = cluster.plan().nodes();
        var empty = nodes.get(2);
        var other = nodes.get(1);
        var load = ServerLoad.on(cluster);
        try (var before = cluster.send(topic, PACE)) {
            Sends.awaitFromEach(before, cluster.plan().brokerNames());
            before.stop();
            load.during(() -> {
                cluster.wipe(empty.name());
                cluster.bringBack();
            });
            TestCluster.await(empty.name() + " to be admitted")
                    .until(() -> cluster.replications(empty.name()).stream()
                            .allMatch(shard -> shard.leads() || shard.role().equals("follower")));

            // Only with its vote and its disk there is a majority.
            cluster.kill(other.name());
            for (var brokerName : cluster.plan().brokerNames()) cluster.leader(brokerName);
            try (var after = cluster.send(topic, PACE, nodes.getFirst(), empty)) {
                Sends.awaitFromEach(after, cluster.plan().brokerNames());
                after.stop();
                cluster.bringBack();
                cluster.requireSound(
                        topic,
                        Stream.concat(before.acknowledged().stream(), after.acknowledged().stream())
                                .toList());
                load.requireSound();
            }
        }
    }

    @Test
    void a_deposed_leader_that_resumes_from_a_pause_acknowledges_nothing_that_is_lost() throws Exception {
        var queue = new MessageQueue(topic, BROKER_NAME, 0);
        var run = SentMessageId.newRun();
        var load = ServerLoad.on(cluster);
        try (var clients = new Clients(cluster.namesrv());
                var threads = Executors.newCachedThreadPool()) {
            var producer = clients.producer();
            var acknowledged = new ArrayList<Acknowledged>();
            send(producer, queue, new SentMessageId(run, 0, 0)).ifPresent(acknowledged::add);
            assertThat(acknowledged).hasSize(1);

            load.during(() -> {
                var old = cluster.leader(BROKER_NAME);
                cluster.process(old.node().name()).pause();
                // They lie in the sleeper's sockets when it wakes up and believes that it leads.
                List<Future<Optional<Acknowledged>>> waiting = IntStream.rangeClosed(1, 8)
                        .mapToObj(stream ->
                                threads.submit(() -> send(producer, queue, new SentMessageId(run, stream, 0))))
                        .toList();
                cluster.awaitLeaderAfter(BROKER_NAME, old);
                cluster.process(old.node().name()).resume();
                for (var send : waiting) send.get().ifPresent(acknowledged::add);
            });
            cluster.bringBack();

            // One that was handed over to the new leader may be acknowledged: then everybody has it.
            cluster.requireSound(topic, acknowledged);
            load.requireSound();
        }
    }

    @Test
    void a_consumer_goes_on_where_it_was_after_a_switch() throws Exception {
        var brokerName = Clients.unique("cg");
        int count = SHARDS * QUEUES * 3;
        try (var clients = new Clients(cluster.namesrv())) {
            sendToAllQueues(clients.producer(), "before", count);
            var first = new Received();
            var consumer = clients.consume(brokerName, topic, first.concurrently());
            first.await(count);
            clients.endWithoutLag(consumer, topic);
        }
        var load = ServerLoad.on(cluster);
        var old = cluster.leader(BROKER_NAME);
        load.during(() -> {
            cluster.kill(old.node().name());
            cluster.awaitLeaderAfter(BROKER_NAME, old);
        });
        try (var clients = new Clients(addresses(cluster.plan().others(old.node())))) {
            sendToAllQueues(clients.producer(), "after", count);
            var second = new Received();
            clients.consume(brokerName, topic, second.concurrently());
            second.await(count);
            assertThat(second.bodies())
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, count)
                            .mapToObj(i -> "after " + i)
                            .toList());
        }
        cluster.bringBack();
        load.requireSound();
    }

    private static String addresses(List<NodePlan> nodes) {
        return nodes.stream().map(NodePlan::namesrvAddress).collect(Collectors.joining(";"));
    }

    /// Empty if it was not acknowledged.
    private static Optional<Acknowledged> send(DefaultMQProducer producer, MessageQueue queue, SentMessageId id)
            throws InterruptedException {
        try {
            var message = new Message(queue.getTopic(), MessageBody.of(id, MessageBody.MINIMUM_BYTES));
            var result = producer.send(message, queue, UNTIL_IT_WAKES.toMillis());
            if (result.getSendStatus() != SendStatus.SEND_OK) return Optional.empty();
            var place = new QueueName(queue.getTopic(), queue.getBrokerName(), queue.getQueueId());
            return Optional.of(
                    new Acknowledged(id, place, result.getQueueOffset(), String.valueOf(result.getOffsetMsgId()), 1));
        } catch (MQClientException | RemotingException | MQBrokerException e) {
            return Optional.empty();
        }
    }

    private void sendToAllQueues(DefaultMQProducer producer, String what, int count) throws Exception {
        var queues = producer.fetchPublishMessageQueues(topic);
        assertThat(queues).hasSize(SHARDS * QUEUES);
        for (int i = 0; i < count; i++) {
            var message = new Message(topic, (what + " " + i).getBytes(UTF_8));
            assertThat(producer.send(message, queues.get(i % queues.size())).getSendStatus())
                    .isEqualTo(SendStatus.SEND_OK);
        }
    }
}
