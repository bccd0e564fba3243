// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.name.Names;
import io.trijet.tools.cli.Connections;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Commands that read what a broker of Apache RocketMQ has stored. The tests share one broker of each version.
@Tag("long")
@Tag("patient")
final class OldMessagesTest {
    /// The broker checks no transaction, and lists its topics in several pages if its version can.
    private static final Map<String, String> SETTINGS =
            Map.of("transactionTimeOut", "3600000", "splitMetadataSize", "3");

    private static final Map<OldVersion, OldCluster> STARTED = new EnumMap<>(OldVersion.class);
    private static final int ONE_HOUR_LEVEL = 17;
    /// There are more dead letters than the command reads at once.
    private static final List<String> BODIES =
            IntStream.range(0, 40).mapToObj(i -> "letter " + i).toList();

    private static final int BATCHES = 20;
    private static final int MESSAGES = 100 * BATCHES;

    private final String topic = Clients.unique("orders");

    @TempDir
    private Path directory;

    private static OldCluster old(OldVersion version) throws Exception {
        if (!STARTED.containsKey(version))
            STARTED.put(version, OldCluster.start(new OldCluster.Options(version, 1, SETTINGS)));
        return Objects.requireNonNull(STARTED.get(version));
    }

    @AfterAll
    static void stop() {
        STARTED.values().forEach(OldCluster::close);
    }

    /// Both are missing from the broker's statistics.
    @ParameterizedTest
    @EnumSource
    void the_plan_counts_the_first_delayed_message_of_a_level_and_the_first_transaction(OldVersion version)
            throws Exception {
        var old = old(version);
        awaitStatistics(old);
        try (var clients = new Clients(old.nameServer())) {
            var tools = new TakeoverTools(old.nameServer(), SharedCluster.namesrv());
            old.createTopic(topic, 1);
            assertThat(tools.type("plan")).doesNotContain("delay level", "undecided");

            var delayed = new Message(topic, "later".getBytes(UTF_8));
            delayed.setDelayTimeLevel(ONE_HOUR_LEVEL);
            clients.producer().send(delayed);
            clients.transactionProducer("payments", new Undecided())
                    .sendMessageInTransaction(new Message(topic, "open".getBytes(UTF_8)), null);

            TestCluster.await("the broker to index both")
                    .untilAsserted(() -> assertThat(tools.type("plan"))
                            .contains("1 pending, the last for up to the time of delay level 17", "1 are undecided"));
        }
    }

    /// RocketMQ fails this request until it has taken its first sample, a second after its start.
    private static void awaitStatistics(OldCluster old) {
        TestCluster.await("the old broker's statistics")
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> OldCluster.ask(
                        old.broker(), CallerIdentity.ANONYMOUS, RequestCode.GET_BROKER_RUNTIME_INFO, Fields.NONE));
    }

    private static final class Undecided implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.UNKNOW;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.UNKNOW;
        }
    }

    @ParameterizedTest
    @EnumSource
    void all_dead_letters_are_copied_once(OldVersion version) throws Exception {
        var groups = IntStream.range(0, 7)
                .mapToObj(i -> "failing-" + version + "-" + i)
                .toList();
        var old = old(version);
        try (var oldClients = new Clients(old.nameServer());
                var clients = new Clients(SharedCluster.namesrv())) {
            for (var group : groups) old.createTopic(Names.deadLetterTopic(group), 1);
            var last = Names.deadLetterTopic(groups.getLast());
            TestCluster.await("the route")
                    .ignoreExceptions()
                    .until(() -> !old.admin().topicStats(last).isEmpty());
            var producer = oldClients.producer();
            for (var body : BODIES) producer.send(new Message(last, body.getBytes(UTF_8)));
            TestCluster.await("the old broker to index them")
                    .until(() ->
                            old.admin().topicStats(last).firstEntry().getValue().maxOffset() == BODIES.size());
            var takeover = new TakeoverTools(old.nameServer(), SharedCluster.namesrv());

            assertThat(takeover.type("dead-letters")).contains(groups.getLast() + ": 40 dead letters copied");

            assertThat(takeover.type("dead-letters")).contains("no dead letters are left");
            assertThat(clients.read(last).awaitBodies(BODIES)).hasSameSizeAs(BODIES);
        }
    }

    @Test
    void a_killed_mirror_goes_on_without_a_gap_and_in_order() throws Exception {

        var old = old(OldVersion.V5);
        try (var there = new Clients(old.nameServer());
                var here = new Clients(SharedCluster.namesrv())) {
            old.admin().createTopic(topic, 1, Permission.READ_WRITE);
            Connections.admin(SharedCluster.namesrv()).createTopic(topic, 1, Permission.READ_WRITE);
            send(there);
            var received = consume(here);

            var slow = mirror(old, "--bytes-per-second", "20000");
            try {
                received.await(1);
            } finally {
                slow.destroyForcibly().waitFor();
            }
            assertThat(received.messages()).hasSizeLessThan(MESSAGES);
            assertThat(mirror(old, "--once").waitFor())
                    .as(Files.readString(directory.resolve("mirror.log")))
                    .isZero();

            var numbers =
                    IntStream.range(0, MESSAGES).mapToObj(Integer::toString).toList();
            Awaitility.await("every message, the first time in order")
                    .atMost(TestCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(received.bodies().stream()
                                    .map(String::strip)
                                    .distinct())
                            .containsExactlyElementsOf(numbers));
        }
    }

    private void send(Clients clients) throws Exception {
        var producer = clients.producer();
        for (int batch = 0; batch < BATCHES; batch++) {
            var messages = IntStream.range(100 * batch, 100 * (batch + 1))
                    .mapToObj(number -> new Message(topic, (number + " ".repeat(1_000)).getBytes(UTF_8)))
                    .toList();
            // The old broker refuses some while it is busy.
            Awaitility.await()
                    .atMost(TestCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> producer.send(messages) != null);
        }
    }

    private Received consume(Clients clients) throws Exception {
        var received = new Received();
        clients.consume(Clients.unique("reader"), topic, received.orderly());
        return received;
    }

    private Process mirror(OldCluster old, String... options) throws Exception {
        var line = new ArrayList<>(
                List.of("mirror", "--from", old.nameServer(), "--to", SharedCluster.namesrv(), "--topics", topic));
        line.addAll(List.of(options));
        return new ProcessBuilder(Programs.line("tools", line.toArray(String[]::new)))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("mirror.log").toFile())
                .start();
    }
}
