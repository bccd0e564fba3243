// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static io.trijet.integration.migration.OldCluster.BROKER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.peer.RocketMqMode;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Application;
import io.trijet.integration.traffic.Application.Kind;
import io.trijet.protocol.Permission;
import io.trijet.protocol.name.Names;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Takes over three RocketMQ replicas under running clients, and kills their master twice: while an ordered topic
/// moves, and while the broker name drains. Every acknowledged message must be consumed, each key's in order.
@Tag("long")
final class ReplicatedTakeoverTest {
    private static final String ORDERED = "ordered";
    private static final String TIMED = "timed";
    private static final String DEAD = Names.deadLetterTopic("failing");
    private static final int TIMER_SECONDS = 20;
    private static final int COMMAND_MINUTES = 4;
    /// The brokers check transactions early, and run fewer of the threads that poll while idle.
    private static final Map<String, String> SETTINGS = Map.of(
            "transactionCheckInterval",
            "5000",
            "timerGetMessageThreadNum",
            "1",
            "timerPutMessageThreadNum",
            "1",
            "reviveQueueNum",
            "1");

    @Test
    void dledger_brokers_are_taken_over_without_loss_while_their_master_changes() throws Exception {
        takeOver(RocketMqMode.DLEDGER);
    }

    @Test
    void controller_mode_brokers_are_taken_over_without_loss_while_their_master_changes() throws Exception {
        takeOver(RocketMqMode.CONTROLLER);
    }

    private static void takeOver(RocketMqMode mode) throws Exception {
        long startedAt = System.nanoTime();
        try (var replicas = new OldReplicas(mode, SETTINGS)) {
            var old = replicas.start();
            for (var topic : Application.MIXED.values()) old.admin().createTopic(topic, 2, Permission.READ_WRITE);
            for (var topic : List.of(ORDERED, TIMED, DEAD)) old.admin().createTopic(topic, 2, Permission.READ_WRITE);
            try (var cluster = TestCluster.of(ClusterMode.RAFT, 1)
                            .patient()
                            .with(Map.of("register-with", old.nameServer()))
                            .start();
                    var traffic = Application.start(new Clients(old.nameServer()), Application.MIXED);
                    var ordered = Application.start(new Clients(old.nameServer()), Map.of(Kind.ORDERED, ORDERED));
                    var clients = new Clients(old.nameServer())) {
                var names = cluster.plan().brokerNames();
                var takeover = new TakeoverTools(old.nameServer(), cluster.namesrv());
                var timed = clients.read(TIMED);
                var producer = clients.producer();
                old.awaitBrokers(names);
                ordered.awaitMore(20, List.of(BROKER));
                sendToOld(producer, new Message(DEAD, DEAD.getBytes(UTF_8)));
                replicas.awaitSynchronized();
                step("copy", takeover.type("copy"));
                traffic.awaitMore(20, names);

                replicas.start(killMasterDuring(replicas, takeover, "will switch", "move", ORDERED));
                replicas.awaitSynchronized();
                long orderedOnOld = ordered.sentTo(BROKER);
                traffic.awaitMore(20, List.of(BROKER));

                var later = new Message(TIMED, TIMED.getBytes(UTF_8));
                later.setDelayTimeSec(TIMER_SECONDS);
                sendToOld(producer, later);
                takeover.type("close", BROKER);
                killMasterDuring(replicas, takeover, "delayed messages and retries", "watch", BROKER);

                long drainedAt = System.nanoTime();
                long mixedOnOld = traffic.sentTo(BROKER);
                assertThat(takeover.type("dead-letters")).contains("dead letters copied");
                replicas.shutDown();
                traffic.awaitMore(20, names);
                traffic.finish();
                ordered.finish();
                timed.awaitBodies(List.of(TIMED));
                clients.read(DEAD).awaitBodies(List.of(DEAD));
                step("ledger", traffic + "\n" + ordered);
                assertThat(traffic.sentTo(BROKER)).isEqualTo(mixedOnOld);
                assertThat(ordered.sentTo(BROKER)).isEqualTo(orderedOnOld);
                assertThat(traffic.failuresOutside(startedAt, drainedAt)).isEmpty();
                assertThat(ordered.failuresOutside(startedAt, drainedAt)).isEmpty();
            }
        }
    }

    private static void sendToOld(DefaultMQProducer producer, Message message) {
        var queue = new MessageQueue(message.getTopic(), BROKER, 0);
        TestCluster.await("the producer to reach the current master")
                .ignoreExceptions()
                .until(() -> producer.send(message, queue).getSendStatus() == SendStatus.SEND_OK);
    }

    /// Runs a command, which must succeed, and kills the master once it has printed `cue`. Returns the number of
    /// the killed replica.
    private static int killMasterDuring(OldReplicas replicas, TakeoverTools takeover, String cue, String... words)
            throws Exception {
        var said = new StringWriter();
        var command = new FutureTask<>(() -> takeover.type(said, words), true);
        Thread.ofVirtual().start(command);
        try {
            TestCluster.await(cue)
                    .until(() -> command.isDone() || said.toString().contains(cue));
            assertThat(command.isDone()).as("ended before the kill: %s", said).isFalse();
            int killed = replicas.killMaster();
            command.get(COMMAND_MINUTES, TimeUnit.MINUTES);
            return killed;
        } finally {
            command.cancel(true);
            step(words[0], said);
        }
    }

    private static void step(String what, Object state) {
        System.out.println(Instant.now() + " " + what + ":\n" + state);
    }
}
