// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.cluster.retention.TestReports;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.SharedCatalog;
import io.trijet.storage.Retention;
import io.trijet.storage.record.RecordKind;
import io.trijet.world.SimulatedPageCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Each condition for deleting a segment of the log, with all the others met.
final class HousekeepingTest {
    private static final int SEGMENT = ShardFixture.SEGMENT_BYTES;
    private static final Duration BEYOND_RETENTION = Duration.ofHours(3);

    private final ShardFixture shard;

    HousekeepingTest() throws IOException {
        shard = ShardFixture.single();
        sealTwoSegments(shard);
    }

    private static void sealTwoSegments(ShardFixture leader) {
        leader.send("logs", 2 * ShardFixture.MESSAGES_PER_SEGMENT + 1);
    }

    private long startAfter(Duration time) {
        shard.age(time);
        return shard.log.startPosition();
    }

    @Test
    void only_expired_segments_are_deleted_and_the_queues_follow() {
        shard.startHousekeeping();
        assertThat(startAfter(Duration.ofMinutes(119))).isZero();
        sealTwoSegments(shard);

        assertThat(startAfter(Duration.ofMinutes(2))).isEqualTo(2 * SEGMENT);
        assertThat(shard.minOffset("logs")).isEqualTo(6);
        assertThat(shard.housekeeping.deleter().wantedStart()).isEqualTo(2 * SEGMENT);

        long end = shard.log.end();
        shard.runSeconds(3);
        assertThat(shard.log.end()).as("the start is logged once").isEqualTo(end);
    }

    @Test
    void hundreds_of_cold_segments_expire_at_once_without_blocking_the_lane() {
        shard.send("logs", 200 * ShardFixture.MESSAGES_PER_SEGMENT);
        shard.startHousekeeping();
        shard.runSeconds(3);
        var cache = coolIndexedLog();

        assertThat(startAfter(BEYOND_RETENTION)).isEqualTo(202 * SEGMENT);

        assertThat(shard.minOffset("logs")).isEqualTo(606);
        assertThat(cache.loadCount()).isPositive();
    }

    @Test
    void a_deletion_is_cancelled_by_a_truncation_while_its_index_entries_are_loaded() {
        shard.startHousekeeping();
        shard.runSeconds(3);
        var cache = coolIndexedLog();
        cache.coldReadTakes(Duration.ofSeconds(4).toNanos());
        shard.housekeeping.deleter().deleteBelow(2 * SEGMENT);
        shard.runSeconds(2);
        assertThat(cache.loadCount()).isEqualTo(1);

        shard.on(() -> shard.housekeeping.deleter().truncated(SEGMENT));
        shard.runSeconds(30);

        assertThat(shard.log.startPosition()).isZero();
        assertThat(shard.minOffset("logs")).isZero();
    }

    @Test
    void a_topic_start_that_needs_cold_entries_is_indexed_before_the_records_that_follow() {
        coolIndexedLog();
        var starts = MemorySegment.ofArray(LoggedStarts.encode(new TreeMap<>(Map.of("logs", (long) SEGMENT))));

        shard.on(() -> shard.appender.append(
                RecordKind.TOPIC_START,
                (int) starts.byteSize(),
                (target, _) -> target.copyFrom(starts),
                AppendListener.NOBODY));
        shard.send("logs", 2);

        assertThat(shard.minOffset("logs")).isEqualTo(3);
        assertThat(shard.indexes.all().position()).isEqualTo(shard.log.end());
    }

    @Test
    void a_preview_of_a_shorter_retention_gives_no_count_if_the_queues_cannot_be_read() {
        shard.putTopic("logs", Map.of());
        shard.age(Duration.ofMinutes(90));
        coolIndexedLog();
        var faults = shard.node.disk().faults();
        faults.failReads(path -> path.contains("queues/"), Integer.MAX_VALUE);
        assertThat(previewRetention(Duration.ofHours(1))).isEmpty();

        faults.clear();
        assertThat(previewRetention(Duration.ofHours(1))).containsExactly(6L);
    }

    /// Returns the answers to the question of how many messages this retention would delete.
    private List<Long> previewRetention(Duration keep) {
        var now = shard.context.config();
        var settings = now.settings().with(new Retention.Limits(keep, Long.MAX_VALUE, 85, 95));
        var shards = List.of(shard.context.name());
        var config = new NodeConfig("trijet", now.clusterId(), now.self(), now.members(), shards, now.mode(), settings);
        var after = new ClusterRetention(config, shard.node.clock(), new SharedCatalog()).agreement();
        var counts = new ArrayList<Long>();
        new DeletionCount(shard.context, shard.cluster, shard.log, shard.maintained.delayed(), shard.topics)
                .count(after, counts::add);
        shard.runSeconds(1);
        return counts;
    }

    /// Writes the index files, and empties the page cache.
    private SimulatedPageCache coolIndexedLog() {
        shard.on(shard.indexes.queues()::flush);
        shard.on(shard.indexes.keys()::flush);
        shard.on(shard.indexes.timers()::flush);
        shard.runSeconds(1);
        var cache = shard.node.disk().pageCache();
        cache.coldReadTakes(1_000_000);
        cache.evictAll();
        return cache;
    }

    @Test
    void nothing_is_deleted_while_a_deletion_guard_objects() {
        shard.housekeeping.retention().deleteOnlyIf(_ -> false);
        shard.startHousekeeping();
        assertThat(startAfter(BEYOND_RETENTION)).isZero();

        shard.housekeeping.retention().deleteOnlyIf(_ -> true);
        assertThat(startAfter(Duration.ZERO)).isEqualTo(2 * SEGMENT);
    }

    @Test
    void the_log_start_proposed_to_a_deletion_guard_does_not_move_while_it_objects() {
        var asked = new TreeSet<Long>();
        shard.housekeeping.retention().deleteOnlyIf(position -> {
            asked.add(position);
            return false;
        });
        shard.startHousekeeping();
        shard.age(BEYOND_RETENTION);
        sealTwoSegments(shard);
        shard.age(BEYOND_RETENTION);
        assertThat(asked).hasSize(1);
    }

    @Test
    void nothing_is_deleted_until_it_is_known_which_topics_are_kept() {
        shard.isCatalogKnown = false;
        shard.startHousekeeping();
        assertThat(startAfter(BEYOND_RETENTION)).isZero();

        shard.isCatalogKnown = true;
        assertThat(startAfter(Duration.ZERO)).isEqualTo(2 * SEGMENT);
    }

    @Test
    void a_start_is_logged_at_once_if_no_listener_can_postpone_it() {
        shard.isCatalogKnown = false;
        shard.startHousekeeping();
        assertThat(startAfter(BEYOND_RETENTION)).isZero();
        var deleter = shard.housekeeping.deleter();
        var retention = new LogRetention(
                shard.context, shard.cluster, shard.maintained, shard.housekeeping.disk(), deleter, () -> {});

        shard.on(retention::check);
        shard.runSeconds(1);

        assertThat(deleter.wantedStart()).isEqualTo(2 * SEGMENT);
    }

    @Test
    void a_longer_retention_that_arrives_during_the_decision_is_respected() throws IOException {
        var pair = ShardFixture.pair();
        var leader = pair.leader();
        var longer = leader.context.config().settings().with(Retention.Limits.DEFAULT);
        leader.housekeeping.retention().deleteOnlyIf(_ -> {
            leader.cluster.received(pair.follower().node.id(), TestReports.of(longer, ""));
            return true;
        });
        sealTwoSegments(leader);
        leader.startHousekeeping();
        leader.age(BEYOND_RETENTION);

        assertThat(leader.cluster.limits()).isEqualTo(Retention.Limits.DEFAULT);
        assertThat(leader.log.startPosition()).isZero();
    }

    @Test
    void a_follower_deletes_only_what_its_own_checkpoints_cover() throws IOException {
        var pair = ShardFixture.pair();
        var follower = pair.follower();
        follower.checkpointer.pause();
        sealTwoSegments(pair.leader());
        pair.leader().startHousekeeping();
        follower.startHousekeeping();
        pair.leader().age(BEYOND_RETENTION);
        assertThat(pair.leader().log.startPosition()).isEqualTo(2 * SEGMENT);
        assertThat(follower.log.startPosition()).isZero();

        follower.checkpointer.reset();
        follower.runSeconds(4);
        assertThat(follower.log.startPosition()).isEqualTo(2 * SEGMENT);
    }

    @Test
    void the_start_in_a_checkpoint_applies_only_once_the_indexes_have_reached_the_checkpoint() {
        shard.housekeeping.deleter().begin(shard.log.end() + 1, SEGMENT);
        shard.startHousekeeping();
        assertThat(startAfter(Duration.ZERO)).isZero();

        shard.send("logs", 1);
        assertThat(startAfter(Duration.ZERO)).isEqualTo(SEGMENT);
    }

    @Test
    void a_start_above_a_truncation_does_not_delete_the_records_that_follow() {
        shard.housekeeping.deleter().deleteBelow(2 * SEGMENT);
        shard.on(() -> shard.housekeeping.deleter().truncated(SEGMENT));
        shard.startHousekeeping();
        assertThat(startAfter(Duration.ZERO)).isZero();
    }

    @Test
    void the_start_of_a_replaced_state_no_longer_applies() {
        shard.housekeeping.deleter().deleteBelow(2 * SEGMENT);
        shard.housekeeping.deleter().begin(0, SEGMENT);
        shard.startHousekeeping();
        assertThat(startAfter(Duration.ZERO)).isEqualTo(SEGMENT);
    }

    @Test
    void nothing_is_deleted_while_the_state_is_awaited_from_a_leader() {
        shard.on(shard.housekeeping.deleter()::awaitState);
        shard.startHousekeeping();
        assertThat(startAfter(BEYOND_RETENTION)).isZero();

        shard.on(shard.housekeeping.deleter()::forgetCopies);
        assertThat(startAfter(Duration.ZERO)).isEqualTo(2 * SEGMENT);
    }

    @Test
    void a_tight_disk_costs_no_segment_until_deleting_is_known_to_free_space() {
        var disk = shard.node.disk();
        disk.limitFreeSpace(disk.capacity() / 10);
        shard.startHousekeeping();
        assertThat(startAfter(Duration.ZERO)).isZero();

        shard.housekeeping.disk().estimateReclaimable(_ -> disk.capacity() / 2);
        assertThat(startAfter(Duration.ZERO)).isPositive();
    }

    @Test
    void a_failed_measurement_names_the_node_and_does_not_count_as_a_full_disk() {
        var monitor = shard.housekeeping.disk();
        shard.on(monitor::measure);
        shard.node.disk().faults().failMeasurements();

        assertThatThrownBy(monitor::measure)
                .isInstanceOf(UncheckedIOException.class)
                .hasMessage("disk space of " + shard.context.config().self());

        assertThat(monitor.isFull()).isFalse();
    }

    @Test
    void a_tight_disk_costs_no_second_segment_while_the_first_is_being_unlinked() {
        var disk = shard.node.disk();
        disk.pageCache().coldReadTakes(Duration.ofMinutes(1).toNanos());
        shard.housekeeping.disk().estimateReclaimable(_ -> disk.capacity() / 2);
        disk.limitFreeSpace(disk.capacity() / 10);
        shard.startHousekeeping();

        shard.runSeconds(20);

        assertThat(shard.log.startPosition()).isEqualTo(SEGMENT);
        assertThat(shard.housekeeping.deleter().wantedStart()).isEqualTo(SEGMENT);
    }

    @Test
    void a_tight_disk_costs_one_segment_until_that_one_is_gone() {
        var disk = shard.node.disk();
        shard.housekeeping.disk().estimateReclaimable(_ -> disk.capacity() / 2);
        shard.on(shard.housekeeping.deleter()::awaitState);
        disk.limitFreeSpace(disk.capacity() / 10);
        shard.startHousekeeping();
        assertThat(startAfter(Duration.ZERO)).isZero();

        disk.restoreFreeSpace();
        shard.on(shard.housekeeping.deleter()::forgetCopies);
        assertThat(startAfter(Duration.ZERO)).isEqualTo(SEGMENT);
    }
}
