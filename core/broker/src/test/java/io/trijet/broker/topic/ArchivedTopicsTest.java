// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.log.QueuePage;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageId;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.state.BrokerState;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.index.Checkpoints;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.ArchivedFile;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.kept.KeptPoint;
import io.trijet.world.SimulatedArchive;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A topic that is kept for a month, on nodes that keep an hour of log and as little of the topic as they can: an
/// archive has the rest.
final class ArchivedTopicsTest {
    private static final int NODES = 3;
    private static final String PADDING = " " + "x".repeat(30_000);
    private static final String NOISE = "n".repeat(340_000);

    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.RAFT,
            NODES,
            settings -> settings.with(new Retention.Limits(Duration.ofHours(1), 2 << 20, 85, 95))
                    .with(settings.limits().with(Limit.ARCHIVE_AFTER, 1)));
    private final SimulatedArchive archive = new SimulatedArchive(world.world);
    private final ClientLine line = world.connect();
    private final List<String> audit = new ArrayList<>();

    ArchivedTopicsTest() {
        restartWith(archive, world);
        createTopic("audit", "+reserve.time=720");
        createTopic("logs", "");
        world.heartbeat(world.leader(), line, "reader", "readers", "audit", "*");
    }

    private static void restartWith(SimulatedArchive storage, ConsumerWorld cluster) {
        for (int number = 0; number < NODES; number++) {
            cluster.node(number).machine().archive(storage);
            cluster.node(number).cutPower();
            cluster.node(number).start();
            cluster.settle();
        }
        cluster.world.runFor(10 * SECOND);
    }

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

    private void writeForAnHour() {
        for (int i = 0; i < 7; i++) {
            var keys = "KEYS\u0001all n" + audit.size() + "\u0002UNIQ_KEY\u0001id-" + audit.size() + "\u0002";
            audit.add("entry " + audit.size() + PADDING);
            world.send("audit", 0, audit.getLast(), keys);
            world.send("logs", 0, NOISE);
        }
        pass(Duration.ofMinutes(61));
    }

    private void pass(Duration time) {
        for (int node = 0; node < NODES; node++)
            world.node(node).machine().clock().jumpWall(time.toMillis());
        world.world.runFor(120 * SECOND);
    }

    private void archive(int hours) {
        for (int hour = 0; hour < hours; hour++) writeForAnHour();
        assertThat(archive.names()).hasSizeGreaterThan(hours / 2);
        for (int number = 0; number < NODES; number++)
            assertThat(world.node(number).machine().meter().gauge(StorageMetric.ARCHIVED_BYTES))
                    .as("node %d", number)
                    .isGreaterThan(hours * 100_000L);
    }

    private Frame pull(ConsumerWorld.Node node, long offset) {
        return world.ask(
                node, line, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("readers", "audit", 0, offset, 4, 0, "*", 1));
    }

    private List<String> read(ConsumerWorld.Node node) {
        var found = new ArrayList<String>();
        for (long next = 0; ; ) {
            var answer = pull(node, next);
            if (answer.code() == ResponseCode.PULL_NOT_FOUND) return found;
            assertThat(answer.code()).as(answer.remark()).isIn(0, ResponseCode.PULL_RETRY_IMMEDIATELY);
            if (answer.code() == 0) found.addAll(ConsumerWorld.bodies(answer));
            next = ConsumerWorld.number(answer, "nextBeginOffset");
        }
    }

    private void assertAllIsRead() {
        for (int number = 0; number < NODES; number++)
            assertThat(read(world.node(number))).as("node %d", number).isEqualTo(audit);
    }

    @Test
    void a_large_pull_spans_archived_and_kept_messages() {
        for (int number = 0; number < NODES; number++)
            world.node(number)
                    .restartWith(settings -> settings.with(settings.limits().with(Limit.MAX_PULL_BYTES, 1 << 20)));
        world.world.runFor(10 * SECOND);
        archive(3);

        assertAllIsRead();
        assertThat(ConsumerWorld.bodies(pull(world.leader(), 0))).isEqualTo(audit);
    }

    @Test
    void consumers_load_cold_kept_files_and_archive_blocks_off_the_lane() {
        archive(3);
        var leader = world.leader();
        assertThat(read(leader)).isEqualTo(audit);
        var cache = leader.machine().disk().pageCache();
        cache.coldReadTakes(ConsumerWorld.MILLI);
        cache.evictAll();
        assertThat(read(leader)).isEqualTo(audit);
        cache.evictAll();
        var pop = Fields.builder()
                .add("consumerGroup", "poppers")
                .add("topic", "audit")
                .add("queueId", -1)
                .add("maxMsgNums", 1)
                .add("invisibleTime", 60_000)
                .add("pollTime", 5000)
                .build();
        for (var body : audit)
            assertThat(ConsumerWorld.bodies(world.ask(leader, line, RequestCode.POP_MESSAGE, pop)))
                    .containsExactly(body);
        assertThat(cache.loadCount()).isPositive();
    }

    @Test
    @Tag("long")
    void archived_messages_stay_readable_after_a_failover_and_on_new_replicas() {
        archive(5);
        assertAllIsRead();
        world.leader().kill();
        world.world.runFor(20 * SECOND);
        assertThat(read(world.leader())).isEqualTo(audit);
        for (int number = 0; number < NODES; number++)
            if (!world.node(number).machine().isUp()) world.node(number).start();
        world.world.runFor(20 * SECOND);
        for (int number = 0; number < NODES; number++) {
            world.node(number).replaceDisk();
            world.world.runFor(20 * SECOND);
        }
        writeForAnHour();
        assertAllIsRead();
    }

    @Test
    @Tag("long")
    void during_an_archive_outage_local_messages_stay_and_pulls_of_archived_ones_fail() {
        archive(3);
        int objects = archive.names().size();
        archive.startOutage(Long.MAX_VALUE / 4);
        writeForAnHour();
        writeForAnHour();
        assertThat(archive.names()).hasSize(objects);
        var answer = pull(world.leader(), 0);
        if (answer.code() == ResponseCode.PULL_NOT_FOUND) answer = pull(world.leader(), 0);
        assertThat(answer.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(answer.remark()).contains(archive.names().getFirst(), "the archive is down");
        assertThat(ConsumerWorld.bodies(pull(world.leader(), audit.size() - 7L)).getFirst())
                .isEqualTo(audit.get(audit.size() - 7));

        archive.heal();
        world.world.runFor(60 * SECOND);
        assertThat(archive.names()).hasSizeGreaterThan(objects);
        assertAllIsRead();
    }

    @Test
    @Tag("long")
    void expired_objects_are_deleted_after_the_grace_period_despite_a_leader_change() {
        archive(4);
        var objects = archive.names();
        pass(Duration.ofDays(31));
        assertThat(ConsumerWorld.number(pull(world.leader(), 0), "minOffset")).isPositive();
        assertThat(listed()).isEmpty();

        replaceLeader();
        pass(Duration.ofDays(7).minusHours(1));
        assertThat(archive.names()).containsAll(objects);

        pass(Duration.ofHours(2));
        assertThat(archive.names()).isEmpty();
        assertThat(state().releasedObjects()).isEmpty();
    }

    @Test
    @Tag("long")
    void a_deletion_that_fails_is_repeated() {
        archive(3);
        pass(Duration.ofDays(31));
        archive.startOutage(Long.MAX_VALUE / 4);
        pass(Duration.ofDays(8));
        assertThat(archive.names()).isNotEmpty();

        archive.heal();
        world.world.runFor(30 * SECOND);
        assertThat(archive.names()).isEmpty();
    }

    @Test
    @Tag("long")
    void a_new_cluster_with_the_same_id_deletes_no_archived_object_of_the_old_one() {
        archive(4);
        var anew = ConsumerWorld.of(ReplicationMode.RAFT, NODES);
        var shared = archive.copyIn(anew.world);
        assertThat(anew.node(0).config.clusterId())
                .isEqualTo(world.node(0).config.clusterId());
        restartWith(shared, anew);
        for (int number = 0; number < NODES; number++)
            anew.node(number).machine().clock().jumpWall(Duration.ofDays(30).toMillis());
        anew.world.runFor(120 * SECOND);
        assertThat(shared.names()).isEqualTo(archive.names());
    }

    @Test
    @Tag("long")
    void attempts_to_store_one_file_share_one_object() {
        archive(3);
        archive.startOutage(Long.MAX_VALUE / 4);
        for (int hour = 0; hour < 3; hour++) writeForAnHour();
        assertThat(world.leader().count(BrokerMetric.ARCHIVE_STORES_FAILED)).isGreaterThan(10);
        assertThat(state().releasedObjects()).hasSize(1);
    }

    private void replaceLeader() {
        var leader = world.leader();
        leader.kill();
        world.world.runFor(20 * SECOND);
        leader.start();
        world.world.runFor(20 * SECOND);
    }

    private BrokerState state() {
        return world.leader().broker().view().shards().getFirst().state();
    }

    private List<String> listed() {
        return state().archived().values().stream()
                .map(ArchivedFile::object)
                .sorted()
                .toList();
    }

    @Test
    @Tag("long")
    void objects_of_attempts_that_failed_are_deleted() {
        archive(3);
        archive.degrade(50_000_000, 1);
        for (int hour = 0; hour < 3; hour++) writeForAnHour();
        replaceLeader();
        archive.heal();
        pass(Duration.ofMinutes(1));
        assertThat(archive.names()).hasSizeGreaterThan(listed().size());

        pass(Duration.ofDays(8));
        assertThat(archive.names()).isEqualTo(listed());
        assertAllIsRead();
    }

    private List<String> withKey(String key) {
        var fields = Fields.builder()
                .add("topic", "audit")
                .add("key", key)
                .add("maxNum", 64)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE)
                .add("_UNIQUE_KEY_QUERY", "false")
                .build();
        return ConsumerWorld.bodies(world.ask(world.leader(), line, RequestCode.QUERY_MESSAGE, fields));
    }

    @Test
    void a_backup_gets_the_checkpoint_and_kept_messages_from_a_cold_disk() {
        archive(3);
        var broker = world.leader().broker();
        var checkpoints = new ArrayList<Optional<Checkpoints.Checkpoint>>();
        var responses = new ArrayList<KeptFetchResponse>();
        var cache = world.leader().machine().disk().pageCache();
        cache.coldReadTakes(ConsumerWorld.MILLI);
        cache.evictAll();
        broker.checkpoint(ConsumerWorld.SHARD, checkpoints::add);
        broker.kept(ConsumerWorld.SHARD, new KeptFetchRequest(KeptPoint.NOTHING, 1 << 20, -1, 0), responses::add);
        world.world.runFor(ConsumerWorld.MILLI / 4);
        assertThat(checkpoints).isEmpty();
        assertThat(responses).isEmpty();
        world.settle();
        assertThat(checkpoints).singleElement().matches(Optional::isPresent);
        assertThat(responses).singleElement().isInstanceOf(KeptFetchResponse.Piece.class);
    }

    @Test
    void archived_messages_are_found_by_key_and_seen_by_operators() {
        archive(4);
        assertThat(withKey("n1")).containsExactly(audit.get(1));
        assertThat(withKey("all")).isEqualTo(audit.reversed());
        var pages = new ArrayList<QueuePage>();
        var queue = new QueueKey("audit", 0);
        for (long next = 0;
                pages.isEmpty() || !pages.getLast().isAtEnd();
                next = pages.getLast().next()) {
            int before = pages.size();
            var wanted = new QueuePage.Range(queue, new QueuePage.Start.Offset(next), false, 10);
            world.leader().broker().queuePage("broker-a", wanted, pages::add);
            assertThat(world.world.runUntil(() -> pages.size() > before, 10 * SECOND))
                    .isTrue();
        }
        assertThat(pages.stream()
                        .flatMap(page -> page.messages().stream())
                        .map(message -> MessageCodec.queueOffset(message, 0)))
                .hasSize(audit.size())
                .isSorted();
    }

    /// No read has brought the messages into the node's cache before.
    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"id", "tag", "page"})
    void the_first_query_for_an_archived_message_waits_for_it(String by) {
        var sent = world.send("audit", 0, "oldest", "TAGS\u0001rare\u0002");
        archive(4);
        long offset =
                MessageId.parse(String.valueOf(sent.fields().get("msgId"))).physicalOffset();
        var tag = Fields.of(
                "topic",
                "audit",
                "key",
                "rare",
                "indexType",
                "T",
                "maxNum",
                "1",
                "beginTimestamp",
                "0",
                "endTimestamp",
                Long.toString(Long.MAX_VALUE));

        var found = switch (by) {
            case "id" ->
                world.ask(
                                world.leader(),
                                line,
                                RequestCode.VIEW_MESSAGE_BY_ID,
                                Fields.of("offset", Long.toString(offset)))
                        .body();
            case "tag" ->
                world.ask(world.leader(), line, RequestCode.QUERY_MESSAGE, tag).body();
            default -> firstOfPage();
        };

        assertThat(MessageCodec.decodeAll(found).stream().map(ConsumerWorld::text))
                .containsExactly("oldest");
    }

    private MemorySegment firstOfPage() {
        var pages = new ArrayList<QueuePage>();
        var wanted = new QueuePage.Range(new QueueKey("audit", 0), new QueuePage.Start.Offset(0), false, 1);
        world.leader().broker().queuePage("broker-a", wanted, pages::add);
        world.settle();
        return pages.getFirst().messages().getFirst();
    }

    @Test
    @Tag("long")
    void searches_that_fail_while_the_archive_is_down_leave_room_for_later_ones() {
        archive(4);
        archive.startOutage(60 * SECOND);
        var search = Fields.of(
                "topic",
                "audit",
                "key",
                "n1",
                "maxNum",
                "1",
                "beginTimestamp",
                "0",
                "endTimestamp",
                Long.toString(Long.MAX_VALUE));
        for (int i = 0; i < 40; i++)
            assertThat(world.ask(world.leader(), line, RequestCode.QUERY_MESSAGE, search)
                            .remark())
                    .contains("the archive is down");

        world.world.runFor(90 * SECOND);

        assertThat(withKey("n1")).containsExactly(audit.get(1));
    }

    @Test
    @Tag("long")
    void a_failed_fsync_of_a_downloaded_index_stops_the_node_and_loses_nothing() {
        var follower = world.node(world.node(2).leads() ? 1 : 2);
        var failures = new ArrayList<Throwable>();
        follower.machine.whenFailed(failures::add);
        follower.machine.disk().faults().failFsyncs(file -> file.endsWith("kept/indexing"), 1);

        for (int hour = 0; hour < 4 && failures.isEmpty(); hour++) writeForAnHour();

        assertThat(failures).singleElement().asString().contains("the index of an archived file");
        follower.start();
        world.world.runFor(30 * SECOND);
        assertAllIsRead();
    }
}
