// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageMetric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A topic that is kept for a month, on nodes that keep 2 MiB of log, and none for longer than an hour.
final class KeptTopicsTest {
    private static final int NODES = 3;
    /// Three of them fill a segment.
    private static final String NOISE = "n".repeat(340_000);

    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.RAFT,
            NODES,
            settings -> settings.with(new Retention.Limits(Duration.ofHours(1), 2 << 20, 85, 95)));
    private final ClientLine line = world.connect();
    private final List<String> audit = new ArrayList<>();

    private void createTopic(String topic, String attributes) {
        var fields = Fields.builder()
                .add("topic", topic)
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", 1)
                .add("writeQueueNums", 1)
                .add("perm", 6)
                .add("topicFilterType", "SINGLE_TAG")
                .add("attributes", attributes)
                .build();
        var answer = world.ask(world.leader(), line, RequestCode.UPDATE_AND_CREATE_TOPIC, fields);
        assertThat(answer.code()).as(answer.remark()).isZero();
    }

    private void pass(Duration time) {
        for (int node = 0; node < NODES; node++)
            world.node(node).machine().clock().jumpWall(time.toMillis());
        world.world.runFor(120 * SECOND);
    }

    /// Messages for the audit between so many others that the log moves on, and an hour in which it does.
    private void writeForAnHour() {
        for (int i = 0; i < 7; i++) {
            audit.add("entry " + audit.size());
            var keys = "KEYS\u0001all n" + audit.size() + "\u0002UNIQ_KEY\u0001id-" + audit.size() + "\u0002";
            world.send("audit", 0, audit.getLast(), keys + "TAGS\u0001" + (i % 2 == 0 ? "even" : "odd") + "\u0002");
            world.send("logs", 0, NOISE);
        }
        pass(Duration.ofMinutes(61));
    }

    private Frame pull(ConsumerWorld.Node node, String topic, long offset, String tags) {
        var pull = ConsumerWorld.pull("readers", topic, 0, offset, 4, 0, tags, 1);
        return world.ask(node, line, RequestCode.PULL_MESSAGE, pull);
    }

    private List<String> read(ConsumerWorld.Node node, long offset, String tags) {
        var found = new ArrayList<String>();
        for (long next = offset; ; ) {
            var answer = pull(node, "audit", next, tags);
            if (answer.code() == ResponseCode.PULL_NOT_FOUND) return found;
            assertThat(answer.code()).isIn(0, ResponseCode.PULL_RETRY_IMMEDIATELY);
            if (answer.code() == 0) found.addAll(ConsumerWorld.bodies(answer));
            next = ConsumerWorld.number(answer, "nextBeginOffset");
        }
    }

    private void assertAllIsRead() {
        for (int number = 0; number < NODES; number++) {
            var node = world.node(number);
            assertThat(ConsumerWorld.number(pull(node, "logs", 0, "*"), "minOffset"))
                    .as("the log has moved on")
                    .isPositive();
            assertThat(read(node, 0, "*")).as("node %d", number).isEqualTo(audit);
            assertThat(read(node, 3, "even")).startsWith(audit.get(4));
        }
    }

    @Test
    void a_month_of_messages_is_read_from_the_beginning_while_the_log_has_an_hour() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        world.heartbeat(world.leader(), line, "reader", "readers", "audit", "*");
        for (int hour = 0; hour < 4; hour++) writeForAnHour();
        assertAllIsRead();
        for (int number = 0; number < NODES; number++) {
            world.node(number).cutPower();
            world.node(number).start();
            world.settle();
        }
        world.settle();
        assertAllIsRead();
        writeForAnHour();
        assertAllIsRead();
    }

    private static Fields query(String key, boolean isUniqueKey) {
        return Fields.builder()
                .add("topic", "audit")
                .add("key", key)
                .add("maxNum", 64)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE)
                .add("_UNIQUE_KEY_QUERY", Boolean.toString(isUniqueKey))
                .build();
    }

    private List<String> withKey(ConsumerWorld.Node node, String key, boolean isUniqueKey) {
        var answer = world.ask(node, line, RequestCode.QUERY_MESSAGE, query(key, isUniqueKey));
        return answer.code() == ResponseCode.QUERY_NOT_FOUND ? List.of() : ConsumerWorld.bodies(answer);
    }

    @Test
    void messages_are_found_by_key_and_id_although_the_log_no_longer_has_them() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        for (int hour = 0; hour < 3; hour++) writeForAnHour();
        world.node(1).replaceDisk();
        world.world.runFor(20 * SECOND);
        for (int number = 0; number < NODES; number++) {
            var node = world.node(number);
            assertThat(withKey(node, "all", false)).as("node %d", number).isEqualTo(audit.reversed());
            assertThat(withKey(node, "n3", false)).containsExactly(audit.get(2));
            assertThat(withKey(node, "id-1", true)).containsExactly(audit.getFirst());
            assertThat(withKey(node, "n1", true)).isEmpty();
        }
    }

    @Test
    void a_key_search_beyond_32_concurrent_ones_is_rejected_as_busy() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        for (int hour = 0; hour < 2; hour++) writeForAnHour();
        var node = world.leader();
        for (int round = 0; round < 2; round++) {
            var asked = new ArrayList<Integer>();
            for (int i = 0; i < 33; i++)
                asked.add(world.post(node, line, RequestCode.QUERY_MESSAGE, query("n1", false)));
            world.settle();
            var codes = asked.stream()
                    .map(opaque -> line.answer(opaque).orElseThrow().code())
                    .toList();
            assertThat(codes.subList(0, 32)).containsOnly(ResponseCode.SUCCESS);
            assertThat(codes.getLast()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        }
    }

    @Test
    void new_replicas_have_all_that_is_kept_and_can_lead() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        world.heartbeat(world.leader(), line, "reader", "readers", "audit", "*");
        for (int hour = 0; hour < 3; hour++) writeForAnHour();
        for (int number = 0; number < NODES; number++) {
            world.node(number).replaceDisk();
            world.world.runFor(20 * SECOND);
        }
        writeForAnHour();
        assertAllIsRead();
        world.leader().kill();
        world.world.runFor(20 * SECOND);
        var next = world.leader();
        assertThat(ConsumerWorld.number(pull(next, "audit", 0, "*"), "minOffset"))
                .isZero();
        assertThat(read(next, 0, "*")).isEqualTo(audit);
    }

    @Test
    void a_new_replica_is_filled_from_cold_disks_without_blocking_a_lane() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        world.heartbeat(world.leader(), line, "reader", "readers", "audit", "*");
        writeForAnHour();
        world.node(1).replaceDisk();
        for (int number = 0; number < NODES; number++) {
            var cache = world.node(number).machine().disk().pageCache();
            cache.coldReadTakes(1_000_000);
            cache.whenLaneBlocked(what -> assertThat(what).doesNotContain("kept/"));
            world.world.observe(SECOND / 20, cache::evictAll);
        }
        world.world.runFor(20 * SECOND);
        assertAllIsRead();
    }

    @Test
    void a_damaged_kept_message_is_not_served_and_is_fetched_from_another_node() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        world.heartbeat(world.leader(), line, "reader", "readers", "audit", "*");
        writeForAnHour();
        writeForAnHour();
        var node = world.node(1);
        assertThat(node.rot("entry 2")).isTrue();
        assertThat(read(node, 0, "*")).isEqualTo(audit.subList(0, 2));
        assertThat(node.machine().meter().count(StorageMetric.KEPT_RECORDS_DAMAGED))
                .isPositive();
        world.world.runFor(5 * SECOND);
        assertThat(node.machine().meter().count(ReplicationMetric.KEPT_FILES_TAKEN))
                .as("the leader deletes what it has copied before it copies more, so it extends a single file")
                .isEqualTo(1);
        assertAllIsRead();
    }

    /// The first node has no room for copies, and so still has everything in its log.
    @Test
    void a_damaged_kept_file_is_repaired_from_the_node_that_has_kept_files() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        world.heartbeat(world.leader(), line, "reader", "readers", "audit", "*");
        writeInTurn(3);
        world.node(0).machine().disk().limitFreeSpace(5 << 20);
        writeInTurn(6);
        world.world.runFor(60 * SECOND);
        assertThat(deletions(world.node(0))).isZero();
        var node = world.node(1);
        assertThat(deletions(node)).isPositive();
        assertThat(node.rot("entry 2")).isTrue();
        assertThat(read(node, 0, "*")).isEqualTo(audit.subList(0, 2));
        world.world.runFor(5 * SECOND);
        assertThat(node.machine().meter().count(ReplicationMetric.KEPT_FILES_TAKEN))
                .isEqualTo(1);
        assertThat(read(node, 0, "*")).isEqualTo(audit);
    }

    /// The index stores a topic's start under its name with a leading space.
    @Test
    void deleting_a_name_with_a_leading_space_deletes_nothing() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        writeForAnHour();
        writeForAnHour();

        var answer = world.ask(world.leader(), line, RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", " audit"));
        for (int hour = 0; hour < 3; hour++) writeForAnHour();

        assertThat(answer.code()).isZero();
        assertAllIsRead();
    }

    @Test
    void kept_messages_stay_readable_after_the_consume_queue_index_is_lost() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        world.heartbeat(world.leader(), line, "reader", "readers", "audit", "*");
        writeForAnHour();
        writeForAnHour();
        var node = world.node(1);
        node.kill();
        var index = node.machine().disk().directory("group-0").directory("queues");
        for (var name : index.names()) index.delete(name);
        node.start();
        world.world.runFor(30 * SECOND);
        assertAllIsRead();
        writeForAnHour();
        assertAllIsRead();
    }

    private void writeInTurn(int count) {
        for (int i = 0; i < count; i++) {
            audit.add("entry " + audit.size());
            world.send("audit", 0, audit.getLast());
            world.send("logs", 0, NOISE);
        }
    }

    private static long deletions(ConsumerWorld.Node node) {
        return node.machine().meter().count(StorageMetric.SEGMENTS_DELETED);
    }

    /// Its checkpoint says where the log is to begin, and its index does not know yet which topics are kept.
    @Test
    void a_node_that_died_before_its_index_was_written_deletes_nothing_that_is_kept() {
        createTopic("audit", "");
        createTopic("logs", "");
        world.heartbeat(world.leader(), line, "reader", "readers", "audit", "*");
        writeInTurn(12);
        world.world.runFor(60 * SECOND);
        var nodes = IntStream.range(0, NODES).mapToObj(world::node).toList();
        long before = deletions(nodes.getFirst());
        int first = (int) ConsumerWorld.number(pull(world.leader(), "audit", 0, "*"), "minOffset");
        assertThat(before).as("the log has moved on").isPositive();

        writeInTurn(3);
        createTopic("audit", "+reserve.time=720");
        assertThat(world.world.runUntil(() -> nodes.stream().anyMatch(node -> deletions(node) > before), 60 * SECOND))
                .isTrue();
        var node = nodes.stream()
                .filter(each -> deletions(each) == before)
                .findFirst()
                .orElseThrow();
        node.kill();
        node.start();
        world.world.runFor(30 * SECOND);
        assertThat(deletions(node)).isGreaterThan(before);
        for (var each : nodes) assertThat(read(each, first, "*")).isEqualTo(audit.subList(first, audit.size()));
    }

    @Test
    void a_damaged_record_where_the_log_is_to_begin_is_repaired_first() {
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        world.heartbeat(world.leader(), line, "reader", "readers", "audit", "*");
        writeInTurn(7);
        var node = world.node(1);
        var log = node.machine().disk().directory("group-0").directory("log");
        assertThat(deletions(node)).isZero();
        log.rot(log.names().get(1), 100, 1);
        world.world.runFor(60 * SECOND);
        assertThat(deletions(node)).isEqualTo(1);
        assertThat(node.machine().meter().count(ReplicationMetric.RANGES_FETCHED))
                .isEqualTo(1);
        assertThat(read(node, 0, "*")).isEqualTo(audit);
    }
}
