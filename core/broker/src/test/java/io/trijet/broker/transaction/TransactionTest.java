// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.BrokerNode;
import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.TransactionLimits;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactional messages as their producers and consumers see them, also when nodes die.
class TransactionTest {
    private static final int COMMIT = MessageSysFlag.TRANSACTION_COMMIT;
    private static final int ROLLBACK = MessageSysFlag.TRANSACTION_ROLLBACK;

    private ConsumerWorld world = ConsumerWorld.of(ReplicationMode.RAFT, 3);

    static String half(String key) {
        return MessageProperties.of(Map.of(
                        PropertyNames.TRANSACTION_PREPARED,
                        "true",
                        PropertyNames.PRODUCER_GROUP,
                        "payers",
                        PropertyNames.UNIQUE_KEY,
                        key))
                .encodedText();
    }

    /// The physical offset of what was sent.
    static long place(Frame sent) {
        return MessageId.parse(Objects.requireNonNull(sent.fields().get("msgId")))
                .physicalOffset();
    }

    static Fields end(Frame sent, int outcome) {
        return end(sent, outcome, Objects.requireNonNullElse(sent.fields().get("transactionId"), ""));
    }

    static Fields end(Frame sent, int outcome, String messageId) {
        return Fields.builder()
                .add("producerGroup", "payers")
                .add("tranStateTableOffset", ConsumerWorld.number(sent, "queueOffset"))
                .add("commitLogOffset", place(sent))
                .add("commitOrRollback", outcome)
                .add("msgId", messageId)
                .build();
    }

    private Frame decide(Frame sent, int outcome) {
        return world.ask(world.leader(), world.connect(), RequestCode.END_TRANSACTION, end(sent, outcome));
    }

    private List<String> delivered(String topic) {
        var pull = ConsumerWorld.pull("g", topic, 0, 0, 4, 0, "*", 0);
        return ConsumerWorld.bodies(world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull));
    }

    private ClientLine producer(ConsumerWorld.Node node) {
        var line = world.connect();
        beat(node, line);
        return line;
    }

    private void beat(ConsumerWorld.Node node, ClientLine line) {
        var heartbeat = new Heartbeat("p1", List.of("payers"), List.of(), 0, false);
        assertThat(world.ask(node, line, RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode())
                        .code())
                .isZero();
    }

    /// Each line is a producer's at one node, which says that it lives.
    private void passMinutes(int minutes, List<ClientLine> lines) {
        for (int minute = 0; minute < minutes; minute++) {
            for (int i = 0; i < lines.size(); i++) beat(world.node(i), lines.get(i));
            world.world.runFor(60 * ConsumerWorld.SECOND);
        }
    }

    private static int checksOf(List<ClientLine> lines) {
        return lines.stream().mapToInt(line -> checks(line).size()).sum();
    }

    static List<Frame> checks(ClientLine line) {
        return line.pushes().stream()
                .filter(push -> push.code() == RequestCode.CHECK_TRANSACTION_STATE)
                .toList();
    }

    private static String timesAsked(Frame check) {
        var properties = MessageCodec.properties(check.body(), 0);
        return properties.get(PropertyNames.TRANSACTION_CHECK_TIMES).orElse("");
    }

    @Test
    void a_message_is_delivered_once_it_is_committed() {
        world.createTopic("orders", 1);
        var sent = world.send("orders", 0, "order", half("k1"));
        world.settle();
        assertThat(delivered("orders")).isEmpty();

        assertThat(decide(sent, COMMIT).code()).isZero();

        world.settle();
        assertThat(delivered("orders")).containsExactly("order");
    }

    @Test
    void a_committed_message_is_as_the_producer_sent_it() {
        world.createTopic("orders", 4);
        var sent = world.send("orders", 3, "order", half("k1"));
        decide(sent, COMMIT);
        world.settle();

        var pull = ConsumerWorld.pull("g", "orders", 3, 0, 4, 0, "*", 0);
        var message = ConsumerWorld.messages(world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, pull))
                .getFirst();
        assertThat(message.topic()).isEqualTo("orders");
        assertThat(message.bornTimestamp()).isEqualTo(1_700_000_000_000L);
        assertThat(message.preparedTransactionOffset()).isEqualTo(place(sent));
        assertThat(message.properties().get(PropertyNames.UNIQUE_KEY)).contains("k1");
        assertThat(message.properties().contains(PropertyNames.REAL_TOPIC)).isFalse();
        assertThat(ConsumerWorld.number(sent, "queueId")).isEqualTo(3);
    }

    @Test
    void a_message_that_is_rolled_back_is_never_delivered() {
        world.createTopic("orders", 1);
        var sent = world.send("orders", 0, "order", half("k1"));
        decide(sent, ROLLBACK);
        decide(sent, COMMIT);
        world.settle();
        assertThat(delivered("orders")).isEmpty();
    }

    @Test
    void decisions_wait_while_too_many_appends_are_unacknowledged() {
        var limits = BrokerLimits.defaults().with(Limit.MAX_UNACKNOWLEDGED_COUNT, 1);
        world = ConsumerWorld.of(ReplicationMode.RAFT, 3, _ -> limits);
        world.createTopic("orders", 1);
        world.settle();
        var keys = List.of("k1", "k2", "k3");
        var halves = keys.stream()
                .map(key -> world.send("orders", 0, key, half(key)))
                .toList();
        var line = world.connect();

        for (var sent : halves) world.post(world.leader(), line, RequestCode.END_TRANSACTION, end(sent, COMMIT));
        world.settle();

        assertThat(delivered("orders")).isEqualTo(keys);
    }

    @Test
    void a_commit_to_a_deleted_topic_does_not_lose_the_last_room_to_its_own_count() {
        world = ConsumerWorld.of(ReplicationMode.RAFT, 3, limits -> limits.with(Limit.MAX_UNACKNOWLEDGED_COUNT, 1));
        world.createTopic("orders", 1);
        world.settle();
        var sent = world.send("orders", 0, "order", half("k1"));
        world.ask(world.leader(), world.connect(), RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "orders"));

        world.post(world.leader(), world.connect(), RequestCode.END_TRANSACTION, end(sent, COMMIT));
        world.settle();

        assertThat(world.leader().broker().view().shards().getFirst().state().drops())
                .extracting(Drop::count)
                .containsExactly(1L);
        assertThat(world.leader().count(BrokerMetric.TRANSACTIONS_COMMITTED)).isOne();
    }

    @Test
    void a_node_can_be_closed_while_it_reads_the_topics_of_saved_transactions() {
        world = ConsumerWorld.configured(
                ReplicationMode.SINGLE, 1, SmallLog.keeping(Duration.ofSeconds(5), Long.MAX_VALUE));
        world.createTopic("orders", 1);
        for (int i = 0; i < 400; i++) world.send("orders", 0, "order", half("k" + i));
        SmallLog.fill(world, 3);
        var node = world.leader();
        node.broker().close();
        world.world.runFor(ConsumerWorld.SECOND);
        node.kill();
        var environment = node.machine.start();

        node.lane().post(() -> {
            try (var broker = new BrokerNode(node.config, environment)) {
                broker.start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        world.world.runFor(ConsumerWorld.SECOND);

        assertThat(node.lane().isEnded()).isFalse();
        assertThat(node.count(BrokerMetric.DAMAGED_READS)).isZero();
    }

    @Test
    void transaction_checks_continue_at_the_limit_of_unacknowledged_appends() {
        var limits = BrokerLimits.defaults().with(Limit.MAX_UNACKNOWLEDGED_COUNT, 1);
        world = ConsumerWorld.of(ReplicationMode.RAFT, 3, _ -> limits);
        world.createTopic("orders", 1);
        world.settle();
        var line = producer(world.leader());
        var sends = IntStream.range(0, 100).mapToObj(i -> world.send("orders", 0, "order", half("k" + i)));
        assertThat(sends).allMatch(sent -> sent.code() == 0);

        // They become due within two rounds. The record of each step of 20 checks uses up the limit.
        for (int seconds = 0; seconds < 60 && checks(line).isEmpty(); seconds++)
            world.world.runFor(ConsumerWorld.SECOND);
        world.world.runFor(2 * ConsumerWorld.SECOND);

        assertThat(checks(line)).hasSize(100);
    }

    @Test
    void a_decision_that_comes_again_changes_nothing() {
        world.createTopic("orders", 1);
        var sent = world.send("orders", 0, "order", half("k1"));
        var line = world.connect();
        for (int i = 0; i < 3; i++)
            world.post(world.leader(), line, RequestCode.END_TRANSACTION, end(sent, i == 1 ? ROLLBACK : COMMIT));
        world.settle();
        decide(sent, COMMIT);
        world.settle();
        assertThat(delivered("orders")).containsExactly("order");
    }

    @Test
    void a_decision_for_another_groups_message_is_rejected() {
        world.createTopic("orders", 1);
        var sent = world.send("orders", 0, "order", half("k1"));
        var wrong = Fields.builder()
                .addAll(end(sent, COMMIT))
                .add("producerGroup", "others")
                .build();
        assertThat(world.ask(world.leader(), world.connect(), RequestCode.END_TRANSACTION, wrong)
                        .code())
                .isEqualTo(ResponseCode.SYSTEM_ERROR);
        world.settle();
        assertThat(delivered("orders")).isEmpty();
    }

    @Test
    void a_follower_forwards_a_transaction_decision_to_the_leader() {
        world.createTopic("orders", 1);
        var sent = world.send("orders", 0, "order", half("k1"));
        var follower = follower();
        assertThat(world.ask(follower, world.connect(), RequestCode.END_TRANSACTION, end(sent, COMMIT))
                        .code())
                .isZero();
        world.settle();
        assertThat(delivered("orders")).containsExactly("order");
    }

    private ConsumerWorld.Node follower() {
        for (int i = 0; i < 3; i++) if (!world.node(i).leads()) return world.node(i);
        throw new AssertionError("every node leads");
    }

    @Test
    void the_producer_gets_a_check_for_an_undecided_transaction() {
        world.createTopic("orders", 1);
        var line = producer(world.leader());
        var sent = world.send("orders", 0, "order", half("k1"));
        world.world.runFor(5 * ConsumerWorld.SECOND);
        assertThat(checks(line)).isEmpty();
        world.world.runFor(3 * ConsumerWorld.SECOND);

        var check = checks(line).getFirst();
        assertThat(check.fields().get("tranStateTableOffset"))
                .isEqualTo(sent.fields().get("queueOffset"));
        assertThat(check.fields().get("offsetMsgId")).isEqualTo(sent.fields().get("msgId"));
        assertThat(check.fields().get("bname")).isEqualTo(ConsumerWorld.SHARD);
        var message = MessageCodec.decode(check.body(), 0);
        assertThat(message.topic()).isEqualTo("orders");
        assertThat(ConsumerWorld.text(message)).isEqualTo("order");
        assertThat(message.properties().get(PropertyNames.PRODUCER_GROUP)).contains("payers");
        assertThat(message.properties().get(PropertyNames.TRANSACTION_CHECK_TIMES))
                .contains("1");

        decide(sent, COMMIT);
        world.world.runFor(100 * ConsumerWorld.SECOND);
        assertThat(checks(line)).hasSize(1);
        assertThat(delivered("orders")).containsExactly("order");
    }

    @Test
    void a_producer_on_another_node_gets_the_check_if_none_is_connected_to_the_leader() {
        world.createTopic("orders", 1);
        var line = producer(follower());
        world.settle();
        world.send("orders", 0, "order", half("k1"));
        world.world.runFor(10 * ConsumerWorld.SECOND);
        assertThat(checks(line)).hasSize(1);
    }

    /// Clients of version 5 may use one connection, and register anew whenever their settings change.
    @Test
    void a_producer_gets_checks_although_another_connection_from_its_address_has_closed() {
        world.createTopic("orders", 1);
        var first = producer(follower());
        var second = world.connectFrom(first.remote());
        beat(follower(), second);
        first.hangUp();
        world.settle();
        world.send("orders", 0, "order", half("k1"));
        world.world.runFor(10 * ConsumerWorld.SECOND);
        assertThat(checks(second)).hasSize(1);
    }

    @Test
    void a_decision_survives_the_leaders_death() {
        world.createTopic("orders", 1);
        var committed = world.send("orders", 0, "committed", half("k1"));
        var undecided = world.send("orders", 0, "undecided", half("k2"));
        decide(committed, COMMIT);
        world.leader().cutPower();
        world.world.runFor(10 * ConsumerWorld.SECOND);

        decide(committed, ROLLBACK);
        decide(committed, COMMIT);
        decide(undecided, COMMIT);
        world.settle();
        assertThat(delivered("orders")).containsExactly("committed", "undecided");
    }

    @Test
    void an_undecided_transaction_is_checked_fifteen_times_and_then_moved_to_the_check_topic() {
        world.createTopic("orders", 1);
        var lines = List.of(world.connect(), world.connect(), world.connect());
        world.send("orders", 0, "order", half("k1"));
        passMinutes(3, lines);
        assertThat(checksOf(lines)).isBetween(5, 7);
        assertThat(lines.stream().flatMap(line -> checks(line).stream()).map(TransactionTest::timesAsked))
                .contains("1", "2", "3", "4", "5");

        // The next leader goes on counting.
        var killed = world.leader();
        killed.kill();
        world.world.runFor(10 * ConsumerWorld.SECOND);
        killed.start();
        passMinutes(8, lines);

        assertThat(checksOf(lines)).isBetween(13, 15);
        assertThat(delivered("orders")).isEmpty();
        assertThat(delivered(Names.TRANSACTION_CHECK_TOPIC)).containsExactly("order");
        assertThat(world.leader().count(BrokerMetric.TRANSACTIONS_UNDECIDED)).isEqualTo(1);
    }

    /// Three checks within 15 s, and so a wait of two minutes for a producer.
    private void checkQuickly() {
        var limits = new TransactionLimits(Duration.ofSeconds(1), Duration.ofSeconds(5), 3);
        world = ConsumerWorld.configured(ReplicationMode.RAFT, 3, settings -> settings.with(limits));
        world.createTopic("orders", 1);
    }

    /// Some gRPC clients take minutes to register again after their node has died.
    @Test
    void checks_do_not_count_while_no_producer_is_connected() {
        checkQuickly();
        var sent = world.send("orders", 0, "order", half("k1"));
        passMinutes(1, List.of());
        assertThat(delivered(Names.TRANSACTION_CHECK_TOPIC)).isEmpty();
        assertThat(world.leader().count(BrokerMetric.TRANSACTION_CHECKS_UNHEARD))
                .isBetween(10L, 12L);

        var line = producer(world.leader());
        world.world.runFor(7 * ConsumerWorld.SECOND);
        assertThat(timesAsked(checks(line).getFirst())).isEqualTo("1");
        decide(sent, COMMIT);
        world.settle();
        assertThat(delivered("orders")).containsExactly("order");
    }

    private void moveClocks(int days) {
        for (int node = 0; node < 3; node++)
            world.node(node).machine().clock().jumpWall(Duration.ofDays(days).toMillis());
        world.world.runFor(5 * ConsumerWorld.SECOND);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void the_wait_for_a_producer_is_limited(int aheadDays) {
        checkQuickly();
        moveClocks(aheadDays);
        world.send("orders", 0, "order", half("k1"));
        moveClocks(-aheadDays);
        passMinutes(2, List.of());
        assertThat(delivered(Names.TRANSACTION_CHECK_TOPIC)).isEmpty();
        passMinutes(1, List.of());
        assertThat(delivered(Names.TRANSACTION_CHECK_TOPIC)).containsExactly("order");
        assertThat(TransactionLimits.defaults().producerWait()).isEqualTo(Duration.ofHours(1));
        assertThat(new TransactionLimits(Duration.ofSeconds(6), Duration.ofSeconds(30), 16).producerWait())
                .isEqualTo(Duration.ofHours(1));
    }

    @Test
    void a_half_message_that_cannot_be_repaired_is_given_up_once_and_holds_up_no_other() {
        var limits = new TransactionLimits(Duration.ofSeconds(1), Duration.ofSeconds(5), 3);
        world = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, settings -> settings.with(limits));
        world.createTopic("orders", 1);
        producer(world.leader());
        world.send("orders", 0, "the corrupt order", half("k1"));
        world.send("orders", 0, "the sound order", half("k2"));
        world.settle();

        assertThat(world.leader().rot("the corrupt order")).isTrue();
        world.world.runFor(60 * ConsumerWorld.SECOND);

        assertThat(world.leader().count(BrokerMetric.TRANSACTIONS_UNDECIDED)).isEqualTo(2);
        assertThat(delivered(Names.TRANSACTION_CHECK_TOPIC)).containsExactly("the sound order");
        assertThat(delivered("orders")).isEmpty();
    }

    @Test
    void the_transactions_of_an_absent_group_do_not_starve_other_checks() {
        var limits = new TransactionLimits(Duration.ofSeconds(1), Duration.ofSeconds(2), 5);
        world = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, settings -> settings.with(limits));
        world.createTopic("orders", 1);
        for (int i = 0; i < 3_200; i++)
            world.send("orders", 0, "x", half("o" + i).replace("payers", "absent"));
        var line = producer(world.leader());
        world.send("orders", 0, "order", half("k1"));

        for (int second = 0; second < 10; second++) {
            beat(world.leader(), line);
            world.world.runFor(ConsumerWorld.SECOND);
        }

        assertThat(checks(line)).isNotEmpty();
    }
}
