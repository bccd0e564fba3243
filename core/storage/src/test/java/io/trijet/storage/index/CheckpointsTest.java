// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CheckpointsTest {
    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final List<IOException> failures = new ArrayList<>();
    private int durable;

    CheckpointsTest() {
        node.start();
    }

    private Checkpoints open() throws IOException {
        return Checkpoints.open(
                new StorageContext(node.disk().directory("group-0"), node.lane("a"), node.clock(), node.meter()),
                failures::add);
    }

    private SimulatedDisk directory() {
        return node.disk().directory("group-0").directory("checkpoints");
    }

    private boolean save(Checkpoints checkpoints, long position) throws IOException {
        var state = MemorySegment.ofArray(new byte[1000 + (int) position]).fill((byte) position);
        return checkpoints.save(position, state, () -> durable++);
    }

    private void settle() {
        world.runFor(1_000_000_000);
    }

    private static void assertIsAt(Checkpoints checkpoints, long position) throws IOException {
        var found = checkpoints.latest().orElseThrow();
        assertThat(found.position()).isEqualTo(position);
        var expected = MemorySegment.ofArray(new byte[1000 + (int) position]).fill((byte) position);
        assertThat(found.state().toArray(ValueLayout.JAVA_BYTE)).isEqualTo(expected.toArray(ValueLayout.JAVA_BYTE));
    }

    @Test
    void a_checkpoint_whose_shard_closes_during_the_fsync_is_closed_and_never_reported() throws IOException {
        var context = new StorageContext(node.disk().directory("group-0"), node.lane("a"), node.clock(), node.meter());
        save(Checkpoints.open(context, failures::add), 10);
        assertThat(node.disk().openPaths()).hasSize(1);

        node.lane("a").run(context.lane()::close);
        settle();

        assertThat(node.disk().openPaths()).isEmpty();
        assertThat(durable).isZero();
        assertThat(failures).isEmpty();
    }

    @Test
    void an_old_checkpoint_is_deleted_in_the_background_but_does_not_outlive_a_truncation() throws IOException {
        var checkpoints = open();
        node.disk().pageCache().coldReadTakes(10_000_000_000L);
        for (int position = 10; position <= 30; position += 10) {
            node.disk().pageCache().evictAll();
            save(checkpoints, position);
            settle();
        }
        assertThat(directory().names()).hasSize(3);

        checkpoints.truncateAfter(5);
        node.cutPower();
        node.start();

        assertThat(open().latest()).isEmpty();
    }

    @Test
    void a_file_of_another_program_is_left_alone() throws IOException {
        assertThat(save(open(), 10)).isTrue();
        settle();
        directory().replace("0.bak", MemorySegment.ofArray(new byte[8]));

        assertIsAt(open(), 10);
        assertThat(directory().names()).contains("0.bak");
    }

    @Test
    void a_checkpoint_is_deferred_on_a_full_disk_and_the_previous_one_stays_valid() throws IOException {
        var checkpoints = open();
        assertThat(save(checkpoints, 10)).isTrue();
        settle();
        directory().limitFreeSpace(512);

        assertThat(save(checkpoints, 20)).isFalse();
        settle();

        assertThat(node.meter().count(StorageMetric.CHECKPOINTS_PUT_OFF)).isEqualTo(1);
        assertIsAt(checkpoints, 10);
        directory().restoreFreeSpace();
        assertThat(save(checkpoints, 30)).isTrue();
        settle();
        assertIsAt(checkpoints, 30);
        assertThat(failures).isEmpty();
    }

    @Test
    void the_newest_checkpoint_is_loaded_after_a_restart_and_two_are_kept() throws IOException {
        var checkpoints = open();
        assertThat(checkpoints.latest()).isEmpty();
        for (int position = 10; position <= 50; position += 10) {
            assertThat(save(checkpoints, position)).isTrue();
            settle();
            assertIsAt(checkpoints, position);
        }
        assertThat(durable).isEqualTo(5);
        assertThat(checkpoints.durablePosition()).isEqualTo(40);
        assertThat(directory().names()).hasSize(2);
        node.cutPower();
        node.start();
        var again = open();
        assertIsAt(again, 50);
        assertThat(again.durablePosition()).isEqualTo(40);
    }

    @Test
    void a_checkpoint_that_cannot_be_read_is_ignored_for_the_one_before() throws IOException {
        var checkpoints = open();
        for (int position = 10; position <= 20; position += 10) {
            assertThat(save(checkpoints, position)).isTrue();
            settle();
        }
        directory().makeUnreadable(directory().names().getLast(), 600);
        assertIsAt(checkpoints, 10);
        node.kill();
        node.start();
        assertIsAt(open(), 10);
        assertThat(node.meter().count(StorageMetric.CHECKPOINTS_IGNORED)).isPositive();
    }

    @Test
    void only_one_checkpoint_is_written_at_a_time() throws IOException {
        var checkpoints = open();
        assertThat(save(checkpoints, 10)).isTrue();
        assertThat(save(checkpoints, 20)).isFalse();
        assertThat(checkpoints.latest()).isEmpty();
        settle();
        assertIsAt(checkpoints, 10);
    }

    @Test
    void a_power_cut_during_a_checkpoint_leaves_the_old_or_the_new_one() throws IOException {
        int ignored = 0;
        for (int seed = 0; seed < 100; seed++) {
            var ownWorld = new World(seed);
            var each = new SimulatedNode(ownWorld, new SimulatedNetwork(ownWorld), new NodeId("n0"));
            each.start();
            var checkpoints = Checkpoints.open(
                    new StorageContext(each.disk(), each.lane("a"), each.clock(), each.meter()), failures::add);
            save(checkpoints, 10);
            ownWorld.runFor(1_000_000_000);
            save(checkpoints, 20);
            each.cutPower();
            each.start();
            var again = Checkpoints.open(
                    new StorageContext(each.disk(), each.lane("a"), each.clock(), each.meter()), failures::add);
            assertThat(again.latest().orElseThrow().position()).isIn(10L, 20L);
            ignored += (int) each.meter().count(StorageMetric.CHECKPOINTS_IGNORED);
        }
        assertThat(ignored).isPositive();
    }

    @Test
    void a_corrupt_checkpoint_is_ignored_in_favour_of_the_previous_one() throws IOException {
        var checkpoints = open();
        save(checkpoints, 10);
        settle();
        save(checkpoints, 20);
        settle();
        directory().rot(RunFile.name(2), 500, 3);
        assertIsAt(checkpoints, 10);
        node.kill();
        node.start();
        assertIsAt(open(), 10);
        assertThat(node.meter().count(StorageMetric.CHECKPOINTS_IGNORED)).isEqualTo(2);
    }

    @Test
    void a_truncation_deletes_later_checkpoints_including_one_being_written() throws IOException {
        var checkpoints = open();
        save(checkpoints, 10);
        settle();
        save(checkpoints, 20);
        settle();
        save(checkpoints, 30);
        checkpoints.truncateAfter(15);
        settle();
        assertIsAt(checkpoints, 10);
        assertThat(durable).isEqualTo(2);
        node.kill();
        node.start();
        assertIsAt(open(), 10);
    }

    @Test
    void a_checkpoint_that_replaces_all_others_is_durable_at_once() throws IOException {
        var checkpoints = open();
        save(checkpoints, 10);
        settle();
        save(checkpoints, 20);
        checkpoints.replaceAll(5, MemorySegment.ofArray(new byte[1005]).fill((byte) 5));
        assertThat(checkpoints.durablePosition()).isEqualTo(5);
        settle();
        assertIsAt(checkpoints, 5);
        node.cutPower();
        node.start();
        var again = open();
        assertIsAt(again, 5);
        assertThat(again.durablePosition()).isEqualTo(5);
        assertThat(save(again, 30)).isTrue();
    }

    @Test
    void clearing_deletes_all() throws IOException {
        var checkpoints = open();
        save(checkpoints, 10);
        settle();
        checkpoints.clear();
        assertThat(checkpoints.latest()).isEmpty();
        assertThat(directory().names()).isEmpty();
        save(checkpoints, 5);
        settle();
        assertIsAt(checkpoints, 5);
    }

    @Test
    void a_failed_fsync_is_reported_and_the_checkpoint_does_not_count() throws IOException {
        var checkpoints = open();
        node.disk().faults().failFsyncs(name -> name.contains("checkpoints"), 1);
        save(checkpoints, 10);
        settle();
        assertThat(failures).hasSize(1);
        assertThat(checkpoints.latest()).isEmpty();
        assertThat(durable).isZero();
    }

    @Test
    void inspection_finds_the_youngest_intact_checkpoint_and_changes_nothing() throws IOException {
        assertThat(DataDirectory.hasShard(node.disk(), 0)).isFalse();
        var shard = DataDirectory.shard(node.disk(), 0);
        assertThat(Checkpoints.latestIn(shard)).isEmpty();
        var checkpoints = open();
        for (int position : List.of(10, 20)) {
            assertThat(save(checkpoints, position)).isTrue();
            settle();
        }
        assertThat(DataDirectory.hasShard(node.disk(), 0)).isTrue();
        assertThat(Checkpoints.latestIn(shard).orElseThrow().toArray(ValueLayout.JAVA_BYTE))
                .hasSize(1020)
                .containsOnly(20);

        directory().rot(directory().names().getLast(), 500, 1);
        assertThat(Checkpoints.latestIn(shard).orElseThrow().toArray(ValueLayout.JAVA_BYTE))
                .hasSize(1010)
                .containsOnly(10);
        assertThat(directory().names()).hasSize(2);
    }

    @Test
    void a_truncation_keeps_a_checkpoint_at_its_position_and_durably_deletes_those_above() throws IOException {
        var checkpoints = open();
        save(checkpoints, 10);
        checkpoints.truncateAfter(10);
        settle();
        checkpoints.truncateAfter(10);
        assertIsAt(checkpoints, 10);

        var name = directory().names().getFirst();
        checkpoints.truncateAfter(9);
        assertThat(checkpoints.durablePosition()).isZero();
        assertThat(directory().durableBytes(name)).isEmpty();
    }

    @Test
    void a_snapshot_is_on_disk_once_it_has_replaced_the_checkpoints() throws IOException {
        var checkpoints = open();
        save(checkpoints, 10);
        settle();
        var old = directory().names().getFirst();
        checkpoints.replaceAll(5, MemorySegment.ofArray(new byte[1005]).fill((byte) 5));

        var name = directory().names().getFirst();
        assertThat(directory().durableBytes(name)).isEqualTo(directory().bytes(name));
        assertThat(directory().durableBytes(old)).isEmpty();
    }
}
