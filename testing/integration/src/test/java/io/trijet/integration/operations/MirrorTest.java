// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Tuning;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.GrpcClients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.mirror.Mirror;
import io.trijet.mirror.MirrorSite;
import io.trijet.mirror.QueueStatus;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.cli.MirrorCommand;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.mirror.MirrorRuntime;
import io.trijet.tools.wire.ClusterAdmin;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `trijet mirror` between two running clusters, in both directions.
@Tag("long")
@Tag("patient")
final class MirrorTest {
    private static final int FIRST = 300;

    /// Has one broker name, where the shared cluster has three.
    private static TestCluster elsewhere;

    private final String topic = Clients.unique("mirrored");
    private final String group = Clients.unique("reader");
    private final Clients here = new Clients(SharedCluster.namesrv());
    private final StringWriter reported = new StringWriter();
    private Clients there;
    private DefaultMQProducer sourceProducer;

    @BeforeAll
    static void start() throws Exception {
        elsewhere = TestCluster.of(ClusterMode.SINGLE, 1).patient().start();
    }

    @AfterAll
    static void stop() throws IOException {
        elsewhere.close();
    }

    @BeforeEach
    void connect() throws Exception {
        sourceProducer = here.producer();
        there = new Clients(elsewhere.namesrv());
    }

    @AfterEach
    void closeClients() {
        here.close();
        there.close();
    }

    private int exitCodeOfMirror(String from, String to) {
        return CommandLineProgram.parserOf(new MirrorCommand())
                .setErr(new PrintWriter(reported, true))
                .execute("--from", from, "--to", to, "--topics", topic, "--groups", group, "--once");
    }

    private void mirror(String from, String to) {
        int code = exitCodeOfMirror(from, to);
        assertThat(code).as(reported.toString()).isEqualTo(ExitCode.DONE);
    }

    /// Creates the group, and the topic with one queue in each broker name of the shared cluster.
    private ClusterAdmin createAtSource() throws Exception {
        var source = new ClusterAdmin(Connections.parseNameServers(SharedCluster.namesrv()));
        source.createTopic(topic, 1, Permission.READ_WRITE);
        source.createGroup(GroupConfig.named(group));
        TestCluster.await("the topic's route")
                .until(() -> source.route(topic).queues().size() == 3);
        return source;
    }

    private void sendTo(String brokerName, String body) throws Exception {
        sourceProducer.send(new Message(topic, body.getBytes(UTF_8)), new MessageQueue(topic, brokerName, 0));
    }

    /// What the group gets at the destination. There is one more message, so that a gap shows without waiting.
    private List<String> restOfGroup() throws Exception {
        there.producer().send(new Message(topic, "last".getBytes(UTF_8)));
        return bodies(consume(there, group, 1));
    }

    private void send(Clients clients, String prefix, int count) throws Exception {
        DefaultMQProducer producer = clients.producer();
        for (int i = 0; i < count; i++) {
            Message message = new Message(topic, "t", prefix + i, (prefix + i).getBytes(UTF_8));
            message.putUserProperty("colour", "green");
            producer.send(message, (queues, _, key) -> queues.get((int) key % queues.size()), i % 4);
        }
    }

    private List<MessageExt> consume(Clients clients, String group, int count) throws Exception {
        Received received = new Received();
        var consumer = clients.consume(group, topic, received.orderly());
        received.await(count);
        clients.endWithoutLag(consumer, topic);
        return received.messages();
    }

    private static List<String> bodies(List<MessageExt> messages) {
        return messages.stream().map(one -> new String(one.getBody(), UTF_8)).toList();
    }

    private static String[] names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toArray(String[]::new);
    }

    @Test
    void each_message_is_copied_once_and_none_back_and_a_group_goes_on_where_it_was() throws Exception {
        send(here, "a", FIRST);
        assertThat(consume(here, group, FIRST)).hasSize(FIRST);
        mirror(SharedCluster.namesrv(), elsewhere.namesrv());
        send(here, "b", 20);
        send(there, "c", 10);
        mirror(SharedCluster.namesrv(), elsewhere.namesrv());
        mirror(elsewhere.namesrv(), SharedCluster.namesrv());

        List<MessageExt> all = consume(there, Clients.unique("all"), FIRST + 30);
        assertThat(bodies(all))
                .containsOnlyOnce(names("a", FIRST))
                .containsOnlyOnce(names("b", 20))
                .containsOnlyOnce(names("c", 10));
        assertThat(all).allSatisfy(message -> {
            assertThat(message.getTags()).isEqualTo("t");
            assertThat(message.getKeys()).isEqualTo(new String(message.getBody(), UTF_8));
            assertThat(message.getProperty("colour")).isEqualTo("green");
        });
        assertThat(bodies(consume(there, group, 30)))
                .containsOnlyOnce(names("b", 20))
                .containsOnlyOnce(names("c", 10))
                .hasSize(30);
        assertThat(bodies(consume(here, Clients.unique("all"), FIRST + 30)))
                .containsOnlyOnce(names("c", 10))
                .hasSize(FIRST + 30);
    }

    @Test
    void a_group_skips_nothing_when_several_source_queues_map_to_one_queue() throws Exception {
        var source = createAtSource();
        for (String name : List.of("broker-a", "broker-b")) {
            sendTo(name, "of " + name);
            mirror(SharedCluster.namesrv(), elsewhere.namesrv());
        }
        source.commit(group, new io.trijet.protocol.body.MessageQueue(topic, "broker-b", 0), 1);

        mirror(SharedCluster.namesrv(), elsewhere.namesrv());

        assertThat(restOfGroup()).containsExactly("of broker-a", "of broker-b", "last");
    }

    /// Pops so many messages, and acknowledges all but the one that says "open".
    private void pop(String endpoints, int count) throws Exception {
        try (var clients = new GrpcClients(endpoints, false)) {
            var consumer = clients.simpleConsumer(group, topic, FilterExpression.SUB_ALL);
            var got = new ArrayList<MessageView>();
            Awaitility.await("all to be popped").atMost(TestCluster.PATIENCE).until(() -> {
                got.addAll(consumer.receive(count, Duration.ofMinutes(10)));
                return got.size() == count;
            });
            for (var message : got) if (!GrpcClients.body(message).equals("open")) consumer.ack(message);
        }
    }

    @Test
    void a_group_that_pops_goes_on_at_the_first_message_that_it_has_not_acknowledged() throws Exception {
        createAtSource();
        for (String body : List.of("done", "open", "done later")) sendTo("broker-a", body);
        pop(SharedCluster.grpcEndpoints(), 3);

        mirror(SharedCluster.namesrv(), elsewhere.namesrv());

        assertThat(restOfGroup()).containsExactly("open", "done later", "last");
    }

    @Test
    void a_group_that_has_popped_at_the_destination_is_not_put_back() throws Exception {
        var source = createAtSource();
        var destination = new ClusterAdmin(Connections.parseNameServers(elsewhere.namesrv()));
        var queue = new io.trijet.protocol.body.MessageQueue(topic, "broker-a", 0);
        for (String body : List.of("done", "open", "done later")) sendTo("broker-a", body);
        mirror(SharedCluster.namesrv(), elsewhere.namesrv());
        pop(elsewhere.plan().grpcEndpoints(), 3);
        Awaitility.await("the consumer to be gone")
                .atMost(TestCluster.PATIENCE)
                .until(() -> destination.members(group).isEmpty());
        source.commit(group, queue, 1);

        mirror(SharedCluster.namesrv(), elsewhere.namesrv());

        assertThat(destination.consumeStats(group))
                .hasEntrySatisfying(
                        queue, progress -> assertThat(progress.pullOffset()).isEqualTo(3));
    }

    @Test
    void a_last_run_fails_if_the_destination_does_not_take_a_groups_progress() throws Exception {
        send(here, "a", 8);
        consume(here, group, 8);
        try (var full = TestCluster.of(ClusterMode.SINGLE, 1)
                .patient()
                .with("max-consumer-offsets", "1")
                .start()) {
            assertThat(exitCodeOfMirror(SharedCluster.namesrv(), full.namesrv()))
                    .isEqualTo(ExitCode.TRY_AGAIN);
            assertThat(reported.toString())
                    .contains("cannot copy the offsets of group " + group, "max-consumer-offsets");
        }
    }

    @Test
    void a_switch_back_skips_only_messages_that_the_group_consumed_at_either_site() throws Exception {
        createAtSource();
        sendTo("broker-a", "mirrored");
        mirror(SharedCluster.namesrv(), elsewhere.namesrv());
        sendTo("broker-a", "not mirrored");
        assertThat(restOfGroup()).containsExactly("mirrored", "last");

        mirror(elsewhere.namesrv(), SharedCluster.namesrv());

        assertThat(reported.toString()).contains("group " + group + " stays at offset 1 of " + topic + " broker-a/0");
        var first = Connections.admin(SharedCluster.namesrv());
        var queue = new io.trijet.protocol.body.MessageQueue(topic, "broker-a", 0);
        assertThat(first.consumeStats(group))
                .hasEntrySatisfying(
                        queue, progress -> assertThat(progress.oldestOffset()).isEqualTo(1));

        mirror(SharedCluster.namesrv(), elsewhere.namesrv());
        assertThat(bodies(consume(there, group, 1))).containsExactly("not mirrored");
        mirror(elsewhere.namesrv(), SharedCluster.namesrv());
        assertThat(first.consumeStats(group))
                .hasEntrySatisfying(
                        queue, progress -> assertThat(progress.oldestOffset()).isEqualTo(3));
    }

    @Test
    void a_backlog_of_compressed_messages_arrives_in_a_topic_with_the_type_and_retention_of_the_source()
            throws Exception {
        var settings = Map.of("message.type", "FIFO", "reserve.time", "720");
        var source = Connections.admin(SharedCluster.namesrv());
        source.createMissingTopic(
                TopicConfig.of(topic, 1, Permission.READ_WRITE).withAttributes(new TreeMap<>(settings)));
        TestCluster.await("the topic's route")
                .until(() -> source.route(topic).queues().size() == 3);
        var padding = " ".repeat(500_000);
        for (int i = 0; i < 20; i++) sendTo("broker-a", "m" + i + padding);

        mirror(SharedCluster.namesrv(), elsewhere.namesrv());

        assertThat(bodies(consume(there, group, 20))).map(String::strip).containsExactly(names("m", 20));
        assertThat(Connections.admin(elsewhere.namesrv()).topics())
                .filteredOn(copy -> copy.name().equals(topic))
                .singleElement()
                .satisfies(copy -> assertThat(copy.attributes()).isEqualTo(settings));
    }

    @Test
    void messages_wait_while_the_destination_is_down_and_their_number_is_unknown_while_the_source_is()
            throws Exception {
        var waiting = new AtomicReference<List<Long>>(List.of());
        var listener = new Mirror.Listener() {
            @Override
            public void note(String text) {
                reported.append(text);
            }

            @Override
            public void report(long askedNanos, List<QueueStatus> queues) {
                waiting.set(queues.stream().map(QueueStatus::waiting).toList());
            }
        };
        try (var first = TestCluster.of(ClusterMode.SINGLE, 1).patient().start();
                var second = TestCluster.of(ClusterMode.SINGLE, 1).patient().start();
                var clients = new Clients(first.namesrv());
                var runtime = new MirrorRuntime()) {
            first.createTopic(topic, 1);
            var options = new Mirror.Options("cut", topic, group, 0, Duration.ofMillis(200));
            var end = runtime.start(new Mirror(
                    options, site(runtime, first), site(runtime, second), runtime, listener, Tuning.STANDARD)::run);
            TestCluster.await("nothing to wait").until(() -> List.of(0L).equals(waiting.get()));

            second.kill("n0");
            send(clients, "a", 30);
            TestCluster.await("all to wait").until(() -> List.of(30L).equals(waiting.get()));

            first.kill("n0");
            TestCluster.await("their number to be unknown")
                    .until(() -> List.of(-1L).equals(waiting.get()));
            assertThat(end).isNotDone();
        }
    }

    private static MirrorSite site(MirrorRuntime runtime, TestCluster cluster) throws Exception {
        return runtime.site(Connections.parseNameServers(cluster.namesrv()), CallerIdentity.ANONYMOUS);
    }

    @Test
    void another_destination_gets_everything_although_the_mirror_has_the_same_name() throws Exception {
        try (TestCluster first = TestCluster.of(ClusterMode.SINGLE, 1).patient().start()) {
            send(here, "a", 40);
            mirror(SharedCluster.namesrv(), first.namesrv());
        }
        mirror(SharedCluster.namesrv(), elsewhere.namesrv());
        assertThat(bodies(consume(there, group, 40)))
                .containsOnlyOnce(names("a", 40))
                .hasSize(40);
    }

    @Test
    void a_topic_that_the_source_lacks_and_a_cluster_named_twice_do_not_end_with_success() {
        assertThat(exitCodeOfMirror(SharedCluster.namesrv(), elsewhere.namesrv()))
                .isEqualTo(ExitCode.NO);
        assertThat(reported.toString()).contains("no topic to copy that matches " + topic);

        var nodes = SharedCluster.plan().nodes();
        assertThat(exitCodeOfMirror(
                        nodes.getFirst().namesrvAddress(), nodes.getLast().namesrvAddress()))
                .isEqualTo(ExitCode.USAGE);
        assertThat(reported.toString()).contains("the same cluster");
    }
}
