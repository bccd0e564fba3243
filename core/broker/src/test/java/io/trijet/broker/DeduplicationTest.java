// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.cluster.BrokerMetric.DEDUPLICATION_CHECKS;
import static io.trijet.cluster.BrokerMetric.DEDUPLICATION_DUPLICATES;
import static io.trijet.cluster.BrokerMetric.DEDUPLICATION_EXEMPT;
import static io.trijet.cluster.BrokerMetric.DEDUPLICATION_REUSED_IDS;
import static io.trijet.cluster.BrokerMetric.DEDUPLICATION_UNKNOWN;
import static io.trijet.protocol.message.PropertyNames.UNIQUE_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.SendId;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.UniqueIds;
import io.trijet.protocol.message.WireHost;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.IndexConfig;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends to a topic with deduplication on the default cluster, whose key index writes a file every 64 keys.
final class DeduplicationTest {
    private static final List<String> NAMES = List.of("broker-a", "broker-b", "broker-c");
    private static final String TOPIC = "once";

    private final TestCluster cluster =
            new TestCluster(ReplicationMode.RAFT, 3, NAMES, settings -> settings.with(new IndexConfig(64, 1 << 20)));
    private final UniqueIds ids = new UniqueIds(WireHost.of(new Address("10.0.1.1", 0)), new Random(1));

    /// What a Java application has in its hand: one id, and whatever it last put into the `Message`.
    private record Message(MessageProperties properties, MemorySegment body, boolean isBatch) {
        Message withBody(String other) {
            return new Message(properties, TestClient.bytes(other), isBatch);
        }

        Message with(String name, String value) {
            return new Message(properties.with(name, value), body, isBatch);
        }
    }

    @BeforeEach
    void start() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        cluster.until(() -> IntStream.range(0, 3).map(this::leader).distinct().count() == 3);
        createTopic(TOPIC, "+deduplicate=true");
    }

    private void createTopic(String topic, String attributes) {
        var fields = Fields.builder()
                .add("topic", topic)
                .add("readQueueNums", 2)
                .add("writeQueueNums", 2)
                .add("perm", 6)
                .add("attributes", attributes)
                .build();
        for (int shard = 0; shard < 3; shard++)
            assertThat(client(shard)
                            .ask(RequestCode.UPDATE_AND_CREATE_TOPIC, fields)
                            .code())
                    .isZero();
        cluster.pass(Duration.ofSeconds(1));
    }

    /// Returns the number of the node that leads the shard, or -1.
    private int leader(int shard) {
        for (int node = 0; node < 3; node++) {
            var broker = cluster.node(node).broker;
            if (broker != null && broker.parts().routes().leads().of(shard).isHere()) return node;
        }
        return -1;
    }

    private TestClient client(int shard) {
        cluster.until(() -> leader(shard) >= 0);
        return new TestClient(cluster, cluster.node(leader(shard)), shard);
    }

    private long nowMillis() {
        return cluster.node(0).machine.clock().wallMillis();
    }

    private Message message(String body) {
        var id = ids.next(Instant.ofEpochMilli(nowMillis()));
        return new Message(MessageProperties.of(UNIQUE_KEY, id), TestClient.bytes(body), false);
    }

    private static Message batchOf(List<Message> messages) {
        var parts = messages.stream()
                .map(each -> new BatchBody.Part(0, each.body, each.properties))
                .toList();
        return new Message(MessageProperties.NONE, BatchBody.encode(parts), true);
    }

    /// Returns the header of an attempt that is made now, for the broker name with this number.
    private Fields header(String topic, Message message, int shard) {
        var send = new Request.Send(
                "producers",
                topic,
                Names.TEMPLATE_TOPIC,
                4,
                0,
                0,
                nowMillis(),
                0,
                message.properties,
                0,
                OptionalInt.empty(),
                message.isBatch,
                message.body);
        return Fields.builder()
                .addAll(RequestEncoder.frame(send).fields())
                .add("n", NAMES.get(shard))
                .build();
    }

    private int post(TestClient client, Message message, int shard) {
        return client.send(RequestCode.SEND_MESSAGE_V2, header(TOPIC, message, shard), message.body, 0);
    }

    private Frame send(Message message, int shard) {
        return send(header(TOPIC, message, shard), message, shard);
    }

    private Frame send(Fields header, Message message, int shard) {
        return acknowledged(client(shard).ask(RequestCode.SEND_MESSAGE_V2, header, message.body));
    }

    private Frame acknowledged(Frame response) {
        assertThat(response.code()).as(response.remark()).isEqualTo(ResponseCode.SUCCESS);
        cluster.pass(Duration.ofMillis(2));
        return response;
    }

    private long stored(String topic) {
        cluster.pass(Duration.ofMillis(100));
        return IntStream.range(0, 3)
                .mapToObj(shard -> cluster.node(leader(shard)).shard(shard).queues())
                .flatMap(List::stream)
                .filter(queue -> queue.queue().topic().equals(topic))
                .mapToLong(NodeView.QueueView::maxOffset)
                .sum();
    }

    private long count(BrokerMetric metric) {
        return cluster.nodes.stream().mapToLong(node -> node.count(metric)).sum();
    }

    @Test
    void first_attempts_are_stored_without_a_check() {
        for (int i = 0; i < 30; i++) send(message("same"), i % 3);

        assertThat(stored(TOPIC)).isEqualTo(30);
        assertThat(count(DEDUPLICATION_CHECKS)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "2, 0", "1, 2"})
    void a_retry_gets_the_response_of_the_first_attempt(int first, int second) {
        var message = message("order 1");

        var response = send(message, first);

        assertThat(send(message, second).fields()).isEqualTo(response.fields());
        assertThat(stored(TOPIC)).isOne();
        assertThat(count(DEDUPLICATION_DUPLICATES)).isOne();
    }

    @Test
    void an_ordinary_topic_stores_each_attempt() {
        createTopic("ordinary", "");
        var message = message("order 1");

        send(header("ordinary", message, 0), message, 0);
        send(header("ordinary", message, 0), message, 0);

        assertThat(stored("ordinary")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_unchanged_request_is_recognized_at_another_broker_name(boolean namesItsBroker) {
        var message = message("order 1");
        var named = header(TOPIC, message, 1);
        var header = namesItsBroker
                ? named
                : Fields.builder().addAllExcept(named, "n").build();

        send(header, message, 1);
        send(header, message, 2);

        assertThat(stored(TOPIC)).isOne();
    }

    @Test
    void a_version_5_send_is_checked_only_away_from_its_home() {
        var message = message("order 1");
        var header = Fields.builder()
                .addAllExcept(header(TOPIC, message, 0), "a", "c", "e", "n")
                .add("a", TOPIC)
                .add("c", "")
                .build();

        send(Fields.builder().addAll(header).add("e", -1).build(), message, 1);
        assertThat(count(DEDUPLICATION_CHECKS)).isZero();
        send(Fields.builder().addAll(header).add("e", SendId.AWAY_FROM_HOME).build(), message, 2);

        assertThat(stored(TOPIC)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"25, 1", "290, 1", "340, 2"})
    void an_application_may_repeat_a_message_for_five_minutes(int seconds, int expected) {
        var message = message("order 1");
        send(message, 1);
        cluster.pass(Duration.ofSeconds(seconds));

        send(message, 2);

        assertThat(stored(TOPIC)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 1, 0", "0, 1, 2", "2, 2, 1"})
    void a_reused_message_is_stored_with_each_body_even_if_one_recurs(int first, int second, int third) {
        var message = message("on");

        send(message, first);
        send(message.withBody("off"), second);
        send(message, third);
        send(message, first);

        assertThat(stored(TOPIC)).isEqualTo(3);
        assertThat(count(DEDUPLICATION_REUSED_IDS)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void a_body_that_recurs_is_stored_after_another_one_in_the_middle_of_a_batch(int shard) {
        for (int i = 0; i < 3; i++) send(message("the first of its term"), i);
        var message = message("on");

        send(message, 0);
        send(batchOf(List.of(message("other"), message.withBody("off"))), shard);
        send(message, 2);

        assertThat(stored(TOPIC)).isEqualTo(3 + 4);
    }

    @Test
    void the_sends_of_a_reused_message_that_wait_for_a_failover_are_checked_in_their_order() {
        var message = message("on");
        send(message, 0);
        var ofOff = client(2);
        var ofOn = client(1);
        cluster.node(leader(0)).kill();

        int off = post(ofOff, message.withBody("off"), 2);
        cluster.pass(Duration.ofMillis(20));
        int on = post(ofOn, message, 1);

        acknowledged(ofOff.await(off));
        acknowledged(ofOn.await(on));
        assertThat(stored(TOPIC)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void one_way_sends_are_always_stored_at_the_leader_and_through_another_node(int shardOfNode) {
        var client = new TestClient(cluster, cluster.node(leader(shardOfNode)), 1);
        var message = message("tick");

        for (int i = 0; i < 3; i++) {
            client.send(RequestCode.SEND_MESSAGE_V2, header(TOPIC, message, 1), message.body, Frame.ONE_WAY);
            cluster.pass(Duration.ofMillis(50));
        }

        assertThat(stored(TOPIC)).isEqualTo(3);
        assertThat(count(DEDUPLICATION_EXEMPT)).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"TAGS, 2", "own, 2", "traceparent, 1", "sw8, 1"})
    void every_property_but_those_of_tracing_makes_another_message(String name, int expected) {
        var message = message("order 1");

        send(message.with(name, "one"), 0);
        send(message.with(name, "other"), 1);

        assertThat(stored(TOPIC)).isEqualTo(expected);
    }

    @Test
    void the_order_of_the_properties_does_not_matter() {
        var message = message("order 1");

        send(message.with("x", "1").with("y", "2"), 0);
        send(message.with("y", "2").with("x", "1"), 1);

        assertThat(stored(TOPIC)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"CLUSTER, trijet", "POP_CK, 0 1 2", "MIRRORED_FROM, site"})
    void a_message_that_was_received_or_mirrored_is_always_stored(String name, String value) {
        var message = message("order 1").with(name, value);

        send(message, 0);
        send(message, 0);

        assertThat(stored(TOPIC)).isEqualTo(2);
        assertThat(count(DEDUPLICATION_EXEMPT)).isEqualTo(2);
    }

    @Test
    void half_messages_are_exempt() {
        var message = message("order 1").with("TRAN_MSG", "true").with("PGROUP", "producers");

        assertThat(send(message, 0).fields().get("msgId"))
                .isNotEqualTo(send(message, 0).fields().get("msgId"));
        assertThat(count(DEDUPLICATION_EXEMPT)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 1500})
    void a_repeated_batch_gets_the_ids_of_the_first_attempt(int count) {
        var batch = batchOf(
                IntStream.range(0, count).mapToObj(i -> message("m" + i)).toList());

        var response = send(batch, 1);

        assertThat(send(batch, 2).fields()).isEqualTo(response.fields());
        assertThat(stored(TOPIC)).isEqualTo(count);
    }

    @Test
    void a_batch_that_differs_after_its_first_message_is_stored() {
        var first = message("first");
        var second = message("second");

        send(batchOf(List.of(first, second)), 0);
        send(second, 1);
        send(batchOf(List.of(first, second, message("third"))), 1);
        send(batchOf(List.of(first)), 2);

        assertThat(stored(TOPIC)).isEqualTo(7);
    }

    @Test
    void a_malformed_batch_is_rejected_although_its_first_id_is_known() {
        var batch = batchOf(List.of(message("first"), message("second")));
        send(batch, 0);
        var cut = new Message(batch.properties, batch.body.asSlice(0, batch.body.byteSize() - 1), true);
        var client = client(1);

        assertThat(client.await(post(client, cut, 1)).code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
    }

    @ParameterizedTest
    @CsvSource({"DELAY, 2", "TIMER_DELAY_SEC, 5"})
    void a_delayed_message_is_delivered_once_whether_its_retry_precedes_or_follows_that(String name, String value) {
        var message = message("order 1").with(name, value);

        var response = send(message, 0);
        assertThat(send(message, 1).fields()).isEqualTo(response.fields());
        cluster.pass(Duration.ofSeconds(8));
        send(message, 2);
        cluster.pass(Duration.ofSeconds(8));

        assertThat(stored(TOPIC)).isOne();
    }

    @Test
    void a_recalled_message_that_is_sent_again_is_delivered() {
        var message = message("order 1").with(PropertyNames.TIMER_DELAY_SECONDS, "5");
        var handle = TestClient.field(send(message, 1), "recallHandle");
        acknowledged(client(1).ask(RequestCode.RECALL_MESSAGE, Fields.of("topic", TOPIC, "recallHandle", handle)));

        send(message, 1);
        cluster.pass(Duration.ofSeconds(8));

        assertThat(stored(TOPIC)).isOne();
    }

    @Test
    void a_message_of_a_deleted_topic_does_not_count() {
        var message = message("order 1");
        var response = send(message, 1);
        acknowledged(client(1).ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", TOPIC)));
        createTopic(TOPIC, "+deduplicate=true");

        assertThat(send(message, 1).fields().get("msgId"))
                .isNotEqualTo(response.fields().get("msgId"));
    }

    @Test
    void attempts_that_arrive_together_are_stored_once() {
        for (int round = 0; round < 20; round++) {
            var message = message("order " + round);
            cluster.pass(Duration.ofMillis(5));
            var shards = List.of(round % 3, 0, 1, 2);
            var clients = shards.stream().map(this::client).toList();
            for (int i = 0; i < shards.size(); i++) {
                post(clients.get(i), message, shards.get(i));
                cluster.pass(Duration.ofNanos(round * 50_000L));
            }
            var locations =
                    clients.stream().map(client -> acknowledged(client.await(1)).fields());
            assertThat(locations.distinct()).hasSize(1);
        }

        assertThat(stored(TOPIC)).isEqualTo(20);
        assertThat(count(DEDUPLICATION_UNKNOWN)).isZero();
    }

    @Test
    void a_first_attempt_that_arrives_after_its_retry_is_not_stored() {
        var message = message("order 1");
        var first = header(TOPIC, message, 1);
        cluster.pass(Duration.ofSeconds(3));

        send(message, 2);
        send(first, message, 1);

        assertThat(stored(TOPIC)).isOne();
    }

    @Test
    void a_late_first_attempt_is_checked_by_a_leader_that_was_never_asked() {
        var message = message("order 1");
        var first = header(TOPIC, message, 1);
        cluster.pass(Duration.ofSeconds(3));
        send(message, 2);

        killLeader(1);
        send(first, message, 1);

        assertThat(stored(TOPIC)).isOne();
    }

    private void killLeader(int shard) {
        cluster.node(leader(shard)).kill();
        cluster.pass(Duration.ofSeconds(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 200})
    void a_new_leader_knows_the_ids_of_its_predecessor_from_memory_and_from_files(int laterCount) {
        var message = message("order 1");
        var early = header(TOPIC, message, 1);
        send(early, message, 1);
        for (int i = 0; i < laterCount; i++) send(message("later"), 1);
        killLeader(1);
        send(message("the first of its term"), 1);

        // The id is as old as this attempt, as if the client's clock were a quarter of an hour ahead.
        var unsuspected = Fields.builder()
                .addAllExcept(early, "g")
                .add("g", Long.parseLong(String.valueOf(early.get("g"))) + 900_000)
                .build();
        send(unsuspected, message, 1);

        assertThat(stored(TOPIC)).isEqualTo(laterCount + 2);
    }

    @Test
    void a_retry_waits_for_the_successor_of_the_leader_that_stored_the_first_attempt() {
        var message = message("order 1");
        var response = send(message, 1);

        cluster.node(leader(1)).kill();

        assertThat(send(message, 2).fields()).isEqualTo(response.fields());
        assertThat(count(DEDUPLICATION_UNKNOWN)).isZero();
    }

    @Test
    void a_send_is_stored_and_counted_if_a_broker_name_does_not_answer() {
        var message = message("order 1");
        send(message, 1);
        cluster.network.drop(NodeConfig.FORWARD_CHANNEL);

        send(message, 2);

        assertThat(stored(TOPIC)).isEqualTo(2);
        assertThat(count(DEDUPLICATION_UNKNOWN)).isOne();
    }

    @Test
    void a_send_is_stored_and_counted_if_its_first_attempt_cannot_be_read() {
        var message = message("order 1");
        send(message, 1);
        // These displace it from the log's buffer.
        for (int i = 0; i < 3; i++) send(message("x".repeat(600_000)), 1);
        cluster.node(leader(1)).rot("order 1");

        send(message, 2);

        assertThat(stored(TOPIC)).isEqualTo(3 + 2);
        assertThat(count(DEDUPLICATION_UNKNOWN)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"63, 0", "64, 1"})
    void a_retry_is_stored_and_counted_only_if_too_many_later_messages_have_its_id_as_a_key(
            int laterCount, int unknownCount) {
        var message = message("order 1");
        var id = message.properties.get(UNIQUE_KEY).orElseThrow();
        send(message, 1);
        for (int i = 0; i < laterCount; i++) send(message("later").with("KEYS", id), 1);

        send(message, 2);

        assertThat(stored(TOPIC)).isEqualTo(1 + laterCount + unknownCount);
        assertThat(count(DEDUPLICATION_UNKNOWN)).isEqualTo(unknownCount);
    }

    @Test
    void a_send_is_stored_and_counted_if_the_answer_of_a_broker_name_is_malformed() {
        for (var node : cluster.nodes) {
            node.kill();
            node.surroundings =
                    LosingNetwork.rewritingBodies(NodeConfig.FORWARD_CHANNEL, body -> body.replace("digest", "absent"));
        }
        cluster.start();
        cluster.until(() -> IntStream.range(0, 3)
                        .map(this::leader)
                        .filter(node -> node >= 0)
                        .distinct()
                        .count()
                == 3);
        var message = message("order 1");
        send(message, 1);

        send(message, 2);

        assertThat(stored(TOPIC)).isEqualTo(2);
        assertThat(count(DEDUPLICATION_UNKNOWN)).isOne();
    }

    @Test
    void a_question_that_is_lost_is_asked_again() {
        var message = message("order 1");
        send(message, 2);
        var client = client(1);
        cluster.network.drop(NodeConfig.FORWARD_CHANNEL);
        int retry = post(client, message, 1);
        cluster.pass(Duration.ofSeconds(1));

        cluster.network.stopDropping(NodeConfig.FORWARD_CHANNEL);

        acknowledged(client.await(retry));
        assertThat(stored(TOPIC)).isOne();
    }

    @Test
    void later_sends_of_a_connection_do_not_overtake_one_that_is_checked() {
        var suspect = message("first");
        cluster.pass(Duration.ofMillis(5));
        var client = client(1);

        int first = post(client, suspect, 1);
        int second = post(client, message("second"), 1);
        int exempt = post(client, new Message(MessageProperties.NONE, TestClient.bytes("third"), false), 1);

        assertThat(List.of(first, second, exempt))
                .extracting(number -> client.await(number).fields().get("queueOffset"))
                .containsExactly("0", "1", "2");
        assertThat(count(DEDUPLICATION_CHECKS)).isOne();
    }

    @Test
    void a_held_send_goes_to_the_next_leader() {
        var message = message("order 1");
        send(message, 2);
        var client = client(1);
        var leader = cluster.node(leader(1));
        cluster.network.drop(NodeConfig.FORWARD_CHANNEL);
        int retry = post(client, message, 1);
        cluster.pass(Duration.ofMillis(50));
        cluster.network.stopDropping(NodeConfig.FORWARD_CHANNEL);

        leader.broker().transfer(NAMES.get(1), cluster.node(leader(0)).config.self(), _ -> {});

        acknowledged(client.await(retry));
        assertThat(stored(TOPIC)).isOne();
    }

    @Test
    void a_forwarding_node_repeats_a_send_whose_leader_dies() {
        var leader = cluster.node(leader(1));
        var client = new TestClient(cluster, cluster.node(leader(2)), 1);
        int number = post(client, message("order 1"), 1);
        cluster.until(() -> leader.count(BrokerMetric.MESSAGES_IN) == 1);
        cluster.pass(Duration.ofNanos(300_000));

        leader.kill();

        acknowledged(client.await(number));
        assertThat(count(BrokerMetric.FORWARDED_UNKNOWN)).isOne();
        assertThat(stored(TOPIC)).isOne();
    }

    @Test
    void the_memory_of_ids_and_held_sends_is_released() {
        var memory = cluster.node(leader(1)).machine.environment().memory();
        long before = memory.usedBytes(MemoryShare.CLIENTS);
        var client = client(1);
        var message = message("order 1");
        for (int i = 0; i < 2; i++) acknowledged(client.await(post(client, message, 1)));
        assertThat(memory.usedBytes(MemoryShare.CLIENTS)).isGreaterThan(before);

        cluster.pass(Duration.ofSeconds(32));

        assertThat(memory.usedBytes(MemoryShare.CLIENTS)).isEqualTo(before);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isZero();
    }
}
