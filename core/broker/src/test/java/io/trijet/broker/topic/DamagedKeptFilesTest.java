// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.log.QueuePage;
import io.trijet.broker.log.QueuePlace;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.view.NodeView;
import io.trijet.shard.view.Rejection;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.index.EntryLayout;
import io.trijet.storage.index.QueueKey;
import io.trijet.world.SimulatedDisk;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Bit rot in the files of a topic that is kept for a month, on nodes that keep 2 MiB of log.
final class DamagedKeptFilesTest {
    /// The scrubber's first pass begins a minute after a start.
    private static final long SCRUB_NANOS = 80 * SECOND;

    private static final class Cluster {
        final ConsumerWorld world;
        final ClientLine line;
        final int nodes;
        final List<String> audit = new ArrayList<>();

        Cluster(ReplicationMode mode, int nodes) {
            this.nodes = nodes;
            world = ConsumerWorld.configured(
                    mode, nodes, settings -> settings.with(new Retention.Limits(Duration.ofHours(1), 2 << 20, 85, 95)));
            line = world.connect();
            world.createTopic("audit", 1, "+reserve.time=720");
            world.createTopic("logs", 1);
            for (int i = 0; i < 14; i++) {
                audit.add("entry " + i + ".");
                world.send("audit", 0, audit.getLast());
                world.send("logs", 0, "n".repeat(340_000));
            }
            // The scrubber's first pass finds nothing, and the next is a day later.
            world.world.runFor(2 * SCRUB_NANOS);
            for (int node = 0; node < nodes; node++)
                assertThat(files(node).names()).isNotEmpty();
        }

        /// Restarts the nodes one after the other, and waits for the first pass of their scrubbers.
        void scrub() {
            for (int node = 0; node < nodes; node++) {
                world.node(node).kill();
                world.node(node).start();
                world.world.runFor(2 * SECOND);
            }
            world.world.runFor(SCRUB_NANOS);
        }

        SimulatedDisk files(int node) {
            return world.node(node).machine().disk().directory("group-0").directory("kept");
        }

        void rot(int node, int entry) {
            assertThat(world.node(node).rot(audit.get(entry))).isTrue();
        }

        /// Damages an entry in the first node's first file.
        void rotIndexEntry(long queueOffset) {
            var name = files(0).names().getFirst();
            var content = MemorySegment.ofArray(files(0).bytes(name));
            long at = 0;
            while (!EntryLayout.isSound(content.asSlice(at), 0, queueOffset)) at++;
            files(0).rot(name, at, 1);
        }

        long count(int node, StorageMetric metric) {
            return world.node(node).machine().meter().count(metric);
        }

        long filesTaken(int node) {
            return world.node(node).machine().meter().count(ReplicationMetric.KEPT_FILES_TAKEN);
        }

        NodeView.ShardView view(int node) {
            return world.node(node).broker().view().shards().getFirst();
        }

        /// As far as the node serves the topic.
        List<String> read(int node) {
            var found = new ArrayList<String>();
            while (true) {
                var pull = ConsumerWorld.pull("readers", "audit", 0, found.size(), 4, 0, "*", 1);
                var answer = world.ask(world.node(node), line, RequestCode.PULL_MESSAGE, pull);
                if (answer.code() != 0) return found;
                found.addAll(ConsumerWorld.bodies(answer));
            }
        }

        void pass(Duration time) {
            for (int node = 0; node < nodes; node++)
                world.node(node).machine().clock().jumpWall(time.toMillis());
            world.world.runFor(30 * SECOND);
        }

        long minOffset() {
            var queue = Fields.of("topic", "audit", "queueId", "0");
            return ConsumerWorld.number(world.ask(world.leader(), line, RequestCode.GET_MIN_OFFSET, queue), "offset");
        }

        void assertSound() {
            for (int node = 0; node < nodes; node++) {
                assertThat(view(node).damage()).as("node %d", node).isEmpty();
                assertThat(read(node)).as("node %d", node).isEqualTo(audit);
                assertThat(files(node).names()).allMatch(name -> name.matches("[0-9]+"));
            }
        }
    }

    @Test
    void the_scrubber_finds_and_repairs_a_damaged_kept_file() {
        var cluster = new Cluster(ReplicationMode.RAFT, 3);
        cluster.rot(1, 2);
        cluster.scrub();
        assertThat(cluster.count(1, StorageMetric.DAMAGED_RANGES_FOUND)).isEqualTo(1);
        assertThat(cluster.count(1, StorageMetric.DAMAGE_REPAIRED)).isEqualTo(1);
        cluster.assertSound();
    }

    @Test
    void a_file_is_repaired_while_all_page_caches_are_evicted() {
        var cluster = new Cluster(ReplicationMode.SYNC, 2);
        cluster.rot(1, 0);
        for (int node = 0; node < 2; node++) {
            var cache = cluster.world.node(node).machine().disk().pageCache();
            cache.coldReadTakes(ConsumerWorld.MILLI);
            cache.evictAll();
            for (int round = 1; round < 500; round++)
                cluster.world.world.after(round * 17L * ConsumerWorld.MILLI, cache::evictAll);
        }

        assertThat(cluster.read(1)).isEmpty();
        cluster.world.world.runFor(20 * SECOND);

        cluster.assertSound();
    }

    @Test
    void replicas_of_which_none_has_a_sound_file_repair_each_other() {
        var cluster = new Cluster(ReplicationMode.RAFT, 3);
        cluster.rot(0, 0);
        cluster.rot(1, 1);
        cluster.rot(2, 0);
        cluster.rot(2, 1);
        for (int node = 0; node < 3; node++) assertThat(cluster.read(node)).hasSizeLessThan(2);
        cluster.world.world.runFor(20 * SECOND);
        cluster.assertSound();
    }

    /// The asking member proves with its last kept record that it has the same log.
    @Test
    void a_replica_whose_last_kept_message_is_damaged_still_helps() {
        var cluster = new Cluster(ReplicationMode.SYNC, 2);
        var last = cluster.files(1).names().getLast();
        var text = new String(cluster.files(1).bytes(last), StandardCharsets.ISO_8859_1);
        cluster.files(1).rot(last, text.lastIndexOf("entry "), 1);
        cluster.rot(0, 0);
        cluster.scrub();
        cluster.assertSound();
    }

    @Test
    void a_new_replica_that_gets_only_damaged_files_repairs_its_own() {
        var cluster = new Cluster(ReplicationMode.RAFT, 3);
        cluster.rot(0, 0);
        cluster.rot(2, 1);
        cluster.world.node(1).replaceDisk();
        cluster.world.world.runFor(20 * SECOND);
        cluster.assertSound();
    }

    @Test
    void a_new_replica_reports_damage_that_came_from_every_member_before_anybody_reads() {
        var cluster = new Cluster(ReplicationMode.RAFT, 3);
        cluster.rot(0, 2);
        cluster.rot(2, 2);

        cluster.world.node(1).replaceDisk();
        cluster.world.world.runFor(20 * SECOND);

        assertThat(cluster.view(1).damage())
                .singleElement()
                .matches(range -> range.why().startsWith("it arrived damaged from every member"));
    }

    @Test
    void damage_on_all_replicas_is_reported_and_its_repair_retried_with_backoff() {
        var cluster = new Cluster(ReplicationMode.SYNC, 2);
        for (int node = 0; node < 2; node++) cluster.rot(node, 2);
        cluster.scrub();
        cluster.world.world.runFor(200 * SECOND);
        assertThat(cluster.view(0).damage()).hasSize(1);
        assertThat(cluster.read(0)).isEqualTo(cluster.audit.subList(0, 2));
        assertThat(cluster.filesTaken(0)).isBetween(2L, 10L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_message_that_no_replica_can_read_expires_with_later_ones(int entry) {
        var cluster = new Cluster(ReplicationMode.RAFT, 3);
        for (int node = 0; node < 3; node++) cluster.rot(node, entry);
        assertThat(cluster.read(0)).hasSize(entry);
        cluster.pass(Duration.ofDays(29));
        assertThat(cluster.minOffset()).isZero();
        cluster.world.send("audit", 0, "fresh");

        cluster.pass(Duration.ofDays(2));

        assertThat(cluster.minOffset()).isEqualTo(cluster.audit.size());
        cluster.world.world.runUntil(() -> cluster.view(0).damage().isEmpty(), 600 * SECOND);
        assertThat(cluster.view(0).damage()).isEmpty();
    }

    @Test
    void a_search_by_tag_fails_rather_than_skip_a_lost_entry() {
        var cluster = new Cluster(ReplicationMode.SINGLE, 1);
        // The search for the start of the time range does not read this entry.
        cluster.rotIndexEntry(2);
        var search = Fields.builder()
                .add("topic", "audit")
                .add("key", "tag")
                .add("indexType", "T")
                .add("maxNum", 32)
                .add("beginTimestamp", 0)
                .add("endTimestamp", Long.MAX_VALUE);

        var answer = cluster.world.ask(cluster.world.leader(), cluster.line, RequestCode.QUERY_MESSAGE, search.build());

        assertThat(answer.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
    }

    @Test
    void the_position_of_a_lost_entry_is_unknown() {
        var cluster = new Cluster(ReplicationMode.SINGLE, 1);
        cluster.rotIndexEntry(2);
        var places = List.of(new QueuePlace(new QueueKey("audit", 0), 2));
        var found = new ArrayList<Long>();

        cluster.world.leader().broker().positions(ConsumerWorld.SHARD, places, found::addAll);
        cluster.world.settle();

        assertThat(found).containsExactly(QueuePlace.UNKNOWN);
    }

    @Test
    void a_page_yields_the_lane_while_it_skips_lost_entries() {
        var cluster = new Cluster(ReplicationMode.SINGLE, 1);
        var node = cluster.world.leader();
        node.machine.tuning(size -> size.name().equals("QueuePage.STEP_ENTRIES") ? 1 : size.standard());
        node.restartWith(settings -> settings);
        cluster.world.settle();
        cluster.rotIndexEntry(1);
        cluster.rotIndexEntry(2);
        var ends = new ArrayList<Long>();

        for (long start : List.of(1L, 13L)) {
            var range = new QueuePage.Range(new QueueKey("audit", 0), new QueuePage.Start.Offset(start), false, 1);
            node.broker().queuePage(ConsumerWorld.SHARD, range, page -> ends.add(page.next()));
        }
        cluster.world.settle();

        assertThat(ends).containsExactly(14L, 4L);
    }

    @Test
    void a_single_node_reports_damage_and_serves_nothing_past_it() {
        var cluster = new Cluster(ReplicationMode.SINGLE, 1);
        var name = cluster.files(0).names().getFirst();
        cluster.rot(0, 2);
        cluster.scrub();
        assertThat(cluster.view(0).damage())
                .singleElement()
                .matches(range -> range.file().equals("kept/" + name));
        assertThat(cluster.view(0).rejections()).extracting(Rejection::kind).containsExactly(Rejection.Kind.SOME_PULLS);
        assertThat(cluster.read(0)).isEqualTo(cluster.audit.subList(0, 2));
        assertThat(cluster.world.send("audit", 0, "another").code()).isZero();
    }
}
