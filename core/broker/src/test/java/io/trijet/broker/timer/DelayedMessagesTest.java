// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.messages;
import static io.trijet.broker.ConsumerWorld.pull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.DelayLevels;
import io.trijet.cluster.config.DelayLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.RecallHandle;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.index.IndexConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class DelayedMessagesTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private static ConsumerWorld single() {
        var world = ConsumerWorld.single();
        world.createTopic("T", 4);
        return world;
    }

    private static String delay(long millis) {
        return "TIMER_DELAY_MS\u0001" + millis + "\u0002KEYS\u0001k\u0002";
    }

    /// What queue 0 of the topic has now.
    private static List<StoredMessage> delivered(ConsumerWorld world) {
        var all = new ArrayList<StoredMessage>();
        while (true) {
            var fields = pull("g", "T", 0, all.size(), 4, 0, "*", 0);
            var answer = world.ask(world.leader(), world.connect(), RequestCode.PULL_MESSAGE, fields);
            if (answer.code() != ResponseCode.SUCCESS) return all;
            all.addAll(messages(answer));
        }
    }

    private static List<String> texts(ConsumerWorld world) {
        return delivered(world).stream().map(ConsumerWorld::text).toList();
    }

    @Test
    void a_backlog_is_delivered_at_the_pace_of_the_log_while_appends_are_at_their_limit() {
        var limits = BrokerLimits.defaults().with(Limit.MAX_UNACKNOWLEDGED_COUNT, 1);
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3, _ -> limits);
        world.createTopic("T", 1);
        world.settle();
        long due = world.world.nanos() + 5 * SECOND;
        for (int i = 0; i < 40; i++) world.send("T", 0, "m" + i, delay((due - world.world.nanos()) / MILLI));

        world.world.runUntil(due + SECOND);

        assertThat(texts(world)).hasSize(40);
    }

    @Test
    void a_delayed_message_is_delivered_when_it_is_due_and_not_before() {
        var world = single();
        world.send("T", 0, "in 5 s", delay(5_000));
        world.send("T", 0, "in 1 s", "DELAY\u00011\u0002");
        world.send("T", 0, "now", delay(0));
        assertThat(texts(world)).containsExactly("now");
        world.world.runFor(SECOND - 100 * MILLI);
        assertThat(texts(world)).containsExactly("now");
        world.world.runFor(150 * MILLI);
        assertThat(texts(world)).containsExactly("now", "in 1 s");
        world.world.runFor(4 * SECOND - 150 * MILLI);
        assertThat(texts(world)).containsExactly("now", "in 1 s");
        world.world.runFor(150 * MILLI);
        assertThat(texts(world)).containsExactly("now", "in 1 s", "in 5 s");

        var last = delivered(world).getLast();
        assertThat(last.properties().get("KEYS")).hasValue("k");
        assertThat(last.properties().get("REAL_TOPIC")).hasValue("T");
        assertThat(last.properties().get("TIMER_DELAY_MS")).hasValue("5000");
        assertThat(delivered(world).get(1).properties().get("DELAY")).hasValue("1");
        assertThat(last.bornTimestamp()).isEqualTo(1_700_000_000_000L);
        assertThat(world.leader().count(BrokerMetric.DELAYED_DELIVERED)).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"SYNC", "RAFT"})
    void a_leader_change_neither_loses_nor_duplicates_a_delayed_message(ReplicationMode mode) {
        var world = ConsumerWorld.of(mode, 3);
        world.createTopic("T", 1);
        var sent = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
        for (int i = 0; i < sent.size(); i++) world.send("T", 0, sent.get(i), delay(20_000 + 10L * i));
        if (mode == ReplicationMode.RAFT) {
            world.world.runFor(15 * SECOND);
            for (int turn = 0; turn < 3; turn++) {
                var leader = world.leader();
                world.world.runFor(500 * MILLI);
                leader.kill();
                world.world.runFor(3 * SECOND);
                leader.start();
                world.world.runFor(SECOND);
            }
        }
        world.world.runFor(30 * SECOND);
        assertThat(texts(world)).containsExactlyElementsOf(sent);
    }

    @Test
    void a_message_whose_queue_was_removed_comes_in_a_remaining_one() {
        var world = single();
        for (int queueId = 0; queueId < 4; queueId++) world.send("T", queueId, "to " + queueId, delay(5_000));

        world.createTopic("T", 2);
        world.world.runFor(6 * SECOND);

        assertThat(texts(world)).containsExactly("to 0", "to 2");
    }

    @Test
    void a_wall_clock_that_jumps_delivers_nothing_early() {
        var world = single();
        world.send("T", 0, "later", delay(120_000));
        var clock = world.leader().machine().clock();
        clock.jumpWall(DAY_MILLIS);
        world.world.runFor(60 * SECOND);
        clock.jumpWall(-3 * DAY_MILLIS);
        world.world.runFor(59 * SECOND);
        assertThat(texts(world)).isEmpty();
        world.world.runFor(2 * SECOND);
        assertThat(texts(world)).containsExactly("later");
    }

    @Test
    void a_recalled_message_never_comes() {
        var world = single();
        var kept = handle(world.send("T", 0, "kept", delay(10_000)));
        var handle = handle(world.send("T", 0, "recalled", delay(10_000)));
        assertThat(kept).isNotEqualTo(handle);

        for (int again = 0; again < 2; again++) {
            var answer = recall(world, "T", handle);
            assertThat(answer.code()).as(answer.remark()).isEqualTo(ResponseCode.SUCCESS);
            assertThat(answer.fields().get("msgId"))
                    .isEqualTo(RecallHandle.decode(handle).orElseThrow().uniqueKey());
        }
        world.world.runFor(20 * SECOND);

        assertThat(texts(world)).containsExactly("kept");
        assertThat(recall(world, "T", handle).code()).isEqualTo(ResponseCode.ILLEGAL_OPERATION);
    }

    /// A producer that hears no answer sends the message again, with the same id and time.
    @Test
    void a_recall_cancels_every_duplicate_of_a_resent_message() {
        var world = single();
        long due = world.leader().machine().clock().wallMillis() + 10_000;
        var properties = "TIMER_DELIVER_MS\u0001" + due + "\u0002UNIQ_KEY\u00010A0B\u0002";
        world.send("T", 0, "recalled", properties);
        world.send("T", 0, "kept", delay(10_000));
        var handle = handle(world.send("T", 1, "recalled", properties));

        assertThat(recall(world, "T", handle).code()).isEqualTo(ResponseCode.SUCCESS);
        world.world.runFor(20 * SECOND);

        assertThat(texts(world)).containsExactly("kept");
        assertThat(world.leader().count(BrokerMetric.DELAYED_DELIVERED)).isEqualTo(1);
    }

    @Test
    void a_recall_is_rejected_while_one_of_several_duplicates_is_being_copied() {
        var world = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, DelayedMessagesTest::keepingLittle);
        world.createTopic("T", 1);
        world.createTopic("other", 1);
        var node = world.leader();
        long due = node.machine().clock().wallMillis() + 300_000;
        var properties = "TIMER_DELIVER_MS\u0001" + due + "\u0002UNIQ_KEY\u00010A0B\u0002";
        var handle = "";
        for (int i = 0; i < 40 && node.count(BrokerMetric.DELAYED_COPIED) == 0; i++) {
            for (int j = 0; j < 5; j++) world.send("other", 0, "x".repeat(100_000));
            handle = handle(world.send("T", 0, "recalled", properties));
            world.world.runUntil(() -> node.count(BrokerMetric.DELAYED_COPIED) > 0, 5 * SECOND);
        }

        assertThat(recall(world, "T", handle).code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);

        world.settle();
        assertThat(recall(world, "T", handle).code()).isEqualTo(ResponseCode.SUCCESS);
        world.world.runFor(300 * SECOND);
        assertThat(texts(world)).isEmpty();
    }

    @Test
    void a_recall_is_rejected_while_a_pending_copy_is_corrupt() {
        var world = single();
        long due = world.leader().machine().clock().wallMillis() + 30_000;
        var properties = "TIMER_DELIVER_MS\u0001" + due + "\u0002UNIQ_KEY\u00010A0B\u0002";
        world.send("T", 0, "readable", properties);
        var handle = handle(world.send("T", 0, "DAMAGE-ME", properties));
        world.settle();
        assertThat(world.leader().rot("DAMAGE-ME")).isTrue();

        assertThat(recall(world, "T", handle).code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);

        assertThat(world.leader().rot("FAMAGE-ME")).as("flips the bit back").isTrue();
        assertThat(recall(world, "T", handle).code()).isEqualTo(ResponseCode.SUCCESS);
        world.world.runFor(40 * SECOND);
        assertThat(texts(world)).isEmpty();
    }

    @Test
    void a_repeated_recall_is_not_confirmed_before_the_first_is_committed() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        var handle = handle(world.send("T", 0, "recalled", delay(60_000)));
        var leader = world.leader();
        var line = world.connect();
        var fields = Fields.of("producerGroup", "p", "topic", "T", "recallHandle", handle);
        int first = world.post(leader, line, RequestCode.RECALL_MESSAGE, fields);
        int second = world.post(leader, line, RequestCode.RECALL_MESSAGE, fields);
        world.world.runUntil(() -> line.answer(second).isPresent(), SECOND);

        assertThat(line.answer(first)).isEmpty();
        assertThat(line.answer(second).map(Frame::code)).hasValue(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void a_recall_follows_a_transfer_that_begins_while_it_waits() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        var handle = handle(world.send("T", 0, "recalled", delay(5_000)));
        var leader = world.leader();
        var next = world.node(leader == world.node(0) ? 1 : 0);
        var line = world.connect();
        var fields = Fields.of("producerGroup", "p", "topic", "T", "recallHandle", handle);

        int recall = world.post(leader, line, RequestCode.RECALL_MESSAGE, fields);
        leader.broker().transfer(ConsumerWorld.SHARD, next.machine().id(), _ -> {});
        world.world.runFor(6 * SECOND);

        assertThat(line.answer(recall).map(Frame::code)).hasValue(ResponseCode.SUCCESS);
        assertThat(texts(world)).isEmpty();
    }

    @Test
    void a_recall_finds_a_message_that_is_acknowledged_and_not_indexed_yet() {
        var world = single();
        var line = world.connect();
        for (int i = 0; i < 30; i++) world.postSend(world.leader(), line, "T", 1, "x".repeat(100_000), "");
        int send = world.postSend(world.leader(), line, "T", 0, "recalled", delay(5_000));
        world.world.runUntil(() -> line.answer(send).isPresent(), SECOND);

        var answer = recall(world, "T", handle(line.answer(send).orElseThrow()));

        assertThat(answer.code()).as(answer.remark()).isZero();
        world.world.runFor(6 * SECOND);
        assertThat(texts(world)).isEmpty();
    }

    @Test
    void a_wrong_recall_handle_is_rejected() {
        var world = single();
        var handle = handle(world.send("T", 0, "kept", delay(10_000)));
        var known = RecallHandle.decode(handle).orElseThrow();
        var unknown = new RecallHandle("T", known.brokerName(), known.dueMillis(), "0A0A").encode();
        var elsewhere = new RecallHandle("T", "other", known.dueMillis(), known.uniqueKey()).encode();
        for (var wrong : List.of("", "nonsense", unknown, elsewhere))
            assertThat(recall(world, "T", wrong).code()).as(wrong).isEqualTo(ResponseCode.ILLEGAL_OPERATION);
        assertThat(recall(world, "U", handle).code()).isEqualTo(ResponseCode.ILLEGAL_OPERATION);
        world.world.runFor(11 * SECOND);
        assertThat(texts(world)).containsExactly("kept");
    }

    private static String handle(Frame answer) {
        return Objects.requireNonNull(answer.fields().get("recallHandle"));
    }

    private static Frame recall(ConsumerWorld world, String topic, String handle) {
        var fields = Fields.of("producerGroup", "p", "topic", topic, "recallHandle", handle);
        return world.ask(world.leader(), world.connect(), RequestCode.RECALL_MESSAGE, fields);
    }

    @Test
    void a_waiting_message_outlives_the_log_that_it_was_written_to() {
        var world = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, DelayedMessagesTest::keepingLittle);
        world.createTopic("T", 1);
        world.createTopic("other", 1);
        world.send("T", 0, "in 400 days", delay(400 * DAY_MILLIS));
        var filling = "x".repeat(100_000);
        for (int i = 0; i < 200; i++) {
            world.send("other", 0, filling);
            world.world.runFor(SECOND);
        }
        var node = world.leader();
        assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isGreaterThan(10 << 20);
        assertThat(node.count(BrokerMetric.DELAYED_COPIED)).isPositive();

        node.kill();
        node.machine().clock().jumpWall(400 * DAY_MILLIS - 300_000);
        node.start();
        world.settle();
        assertThat(texts(world)).isEmpty();
        world.world.runFor(300 * SECOND);
        assertThat(texts(world)).containsExactly("in 400 days");
    }

    private static NodeConfig.Settings keepingLittle(NodeConfig.Settings settings) {
        var replication = settings.replication();
        return settings.with(new IndexConfig(10, 1 << 18))
                .with(new Retention.Limits(Duration.ofDays(800), 4 << 20, 85, 95))
                .with(new ReplicationConfig(
                        replication.flush(),
                        replication.pace(),
                        replication.shipping(),
                        new ReplicationConfig.Limits(1 << 20, 1 << 20, 1 << 20),
                        replication.elections()))
                .with(settings.limits()
                        .with(Limit.CHECKPOINT_LOG_BYTES, 1 << 18)
                        .with(Limit.RETENTION_INTERVAL, Duration.ofSeconds(5)))
                .with(new DelayLimits(DelayLevels.DEFAULT, Duration.ofDays(400), Optional.empty(), true));
    }

    @ParameterizedTest
    @CsvSource({"SINGLE, 1", "RAFT, 3"})
    void a_running_node_rebuilds_a_damaged_timer_index_and_delivers_each_message_once(
            ReplicationMode mode, int nodeCount) {
        var world =
                ConsumerWorld.configured(mode, nodeCount, settings -> settings.with(new IndexConfig(1000, 1 << 30)));
        world.createTopic("T", 1);
        long due = world.world.nanos() + 120 * SECOND;
        var bodies = IntStream.range(0, 1000).mapToObj(i -> "m" + i).toList();
        for (var body : bodies) world.send("T", 0, body, delay((due - world.world.nanos()) / MILLI));
        world.settle();
        var node = world.leader();
        var timers = node.machine().disk().directory("group-0").directory("timers");
        // The leader meets the last entry while earlier deliveries are not committed yet.
        var name = timers.names().getLast();
        timers.rot(name, timers.bytes(name).length - 1L, 1);

        world.world.runUntil(due + 20 * SECOND);

        assertThat(node.machine().meter().count(StorageMetric.INDEX_DAMAGE_FOUND))
                .isEqualTo(1);
        assertThat(texts(world)).containsExactlyInAnyOrderElementsOf(bodies);
    }

    @Test
    void a_starting_node_rebuilds_a_timer_index_whose_damage_its_replay_meets() {
        var world = ConsumerWorld.configured(
                ReplicationMode.SINGLE, 1, settings -> settings.with(new IndexConfig(4, 1 << 30)));
        world.createTopic("T", 1);
        world.send("T", 0, "delayed", delay(60_000));
        var timers = world.leader().machine().disk().directory("group-0").directory("timers");
        // A start verifies the four newest files itself.
        while (timers.names().size() < 6) world.send("T", 0, "later", delay(900_000));
        world.settle();
        var node = world.leader();
        node.kill();
        // The first entry follows a header of 44 bytes and a table of 40.
        timers.rot(timers.names().getFirst(), 84, 1);
        node.start();
        world.world.runFor(70 * SECOND);

        assertThat(node.machine().meter().count(StorageMetric.INDEX_DAMAGE_FOUND))
                .isPositive();
        assertThat(texts(world)).containsOnlyOnce("delayed");
    }

    @Test
    void a_lost_timer_index_is_rebuilt_from_the_log() {
        var world = single();
        world.send("T", 0, "before");
        for (int i = 0; i < 50; i++) world.send("T", 0, "m" + i, delay(30_000 + i));
        var node = world.leader();
        node.kill();
        var timers = node.machine().disk().directory("group-0").directory("timers");
        for (var name : timers.names()) timers.delete(name);
        node.start();
        world.settle();
        world.world.runFor(30 * SECOND);
        assertThat(delivered(world)).hasSize(51);
    }

    @Test
    void thousands_of_delayed_messages_are_delivered_in_order_of_their_due_time() {
        var world = single();
        for (int i = 0; i < 3000; i++) world.send("T", 0, Integer.toString(i), delay(60_000 - i));
        world.world.runFor(61 * SECOND);
        var bodies = texts(world);
        assertThat(bodies).hasSize(3000).first().isEqualTo("2999");
        assertThat(bodies.getLast()).isEqualTo("0");
    }

    @Test
    void a_one_way_send_that_is_rejected_is_counted() {
        var world = single();
        world.send("T", 0, "taken", delay(1_000));
        assertThat(world.leader().count(BrokerMetric.DELAYED_SCHEDULED)).isEqualTo(1);
        world.postSend(world.leader(), world.connect(), "T", 0, "too late", delay(4 * DAY_MILLIS));
        world.world.runFor(SECOND);
        assertThat(world.leader().count(BrokerMetric.SENDS_REFUSED_DELAYED)).isEqualTo(1);
    }

    @Test
    void a_corrupt_message_holds_up_no_other_and_comes_once_it_is_repaired() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        world.send("T", 0, "corrupt at first", delay(3_000));
        world.send("T", 0, "sound", delay(3_000));
        world.settle();

        assertThat(world.leader().rot("corrupt at first")).isTrue();
        world.world.runFor(20 * SECOND);

        assertThat(texts(world)).containsExactly("sound", "corrupt at first");
    }

    @Test
    @Tag("long")
    void thousands_of_waiting_messages_outlive_their_log_and_come_once() {
        var world = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, DelayedMessagesTest::keepingLittle);
        world.createTopic("T", 1);
        var sent = IntStream.range(0, 2_100).mapToObj(i -> "m" + i).toList();
        for (var body : sent) world.send("T", 0, body, delay(200_000));
        for (int i = 0; i < 70; i++) {
            world.send("other", 0, "x".repeat(100_000));
            world.world.runFor(SECOND);
        }
        assertThat(world.leader().count(BrokerMetric.LOG_BYTES_DELETED)).isGreaterThan(1 << 20);

        world.world.runFor(150 * SECOND);

        assertThat(texts(world).stream().sorted().toList())
                .isEqualTo(sent.stream().sorted().toList());
    }
}
