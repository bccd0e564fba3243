// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.NodeId;
import io.trijet.environment.Tuning;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.world.NodeDied;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Many index files become few, while the index is used, and whatever happens to the process meanwhile.
final class MergedRunsTest {
    private static final IndexConfig TINY = new IndexConfig(10, 1 << 20);
    /// Those that may wait for their force, and as many as are not worth merging.
    private static final int FEW = RunFiles.MAX_UNSYNCED + MergeRule.FANOUT.standard();

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final List<IOException> failures = new ArrayList<>();

    MergedRunsTest() {
        node.start();
    }

    private StorageContext context() {
        return new StorageContext(node.disk().directory("group-0"), node.lane("a"), node.clock(), node.meter());
    }

    private ConsumeQueues queues() throws IOException {
        return ConsumeQueues.open(context(), TINY, IndexMemory.standalone(), failures::add);
    }

    private KeyIndex keys() throws IOException {
        return KeyIndex.open(context(), TINY, IndexMemory.standalone(), failures::add);
    }

    private SimulatedDisk files(String index) {
        return node.disk().directory("group-0").directory(index);
    }

    private void settle() {
        world.runFor(Duration.ofSeconds(5).toNanos());
    }

    @Test
    void merging_keeps_the_file_count_low_and_loses_no_entry() throws IOException {
        var queues = queues();
        var keys = keys();
        for (int until = 100; until <= 3_000; until += 100) {
            ConsumeQueuesTest.feed(queues, until);
            KeyIndexTest.feed(keys, until);
            settle();
            assertThat(files("queues").names()).hasSizeLessThanOrEqualTo(FEW);
            assertThat(files("keys").names()).hasSizeLessThanOrEqualTo(FEW);
        }
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isPositive();
        ConsumeQueuesTest.assertHolds(queues, 0, 3_000);
        KeyIndexTest.assertHolds(keys, 3_000);
        node.cutPower();
        node.start();
        queues = queues();
        ConsumeQueuesTest.feed(queues, 3_000);
        ConsumeQueuesTest.assertHolds(queues, 0, 3_000);
        keys = keys();
        KeyIndexTest.feed(keys, 3_000);
        KeyIndexTest.assertHolds(keys, 3_000);
        assertThat(failures).isEmpty();
    }

    /// As a start does with files that may never have been forced.
    @Test
    void all_data_of_merged_files_is_under_their_checksum() throws IOException {
        var keys = keys();
        KeyIndexTest.feed(keys, 1_500);
        keys.flush();
        var queues = queues();
        ConsumeQueuesTest.feed(queues, 1_500);
        queues.flush();
        settle();
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isPositive();
        for (var name : files("keys").names())
            assertThat(isSound("keys", KeyRun::dataBytes, name)).as(name).isTrue();
        for (var name : files("queues").names())
            assertThat(isSound("queues", QueueTable::dataBytes, name)).as(name).isTrue();
    }

    /// Each run is several times the buffers that it is read and written through.
    @Test
    void large_runs_of_keys_are_merged_into_the_bytes_of_the_released_format() throws IOException {
        int perRun = 40_000;
        int count = (FEW + 1) * perRun;
        var keys = KeyIndex.open(context(), new IndexConfig(perRun, 1 << 30), IndexMemory.standalone(), failures::add);
        for (int message = 0; message < count; message++) {
            keys.append(KeyHash.of("topic#" + message), 100L * message, 100L * message + 32, 1000 + message);
            if ((message + 1) % 1_000 != 0) continue;
            keys.fedTo(100L * (message + 1));
            settle();
        }
        keys.flush();

        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isEqualTo(MergeRule.FANOUT.standard());
        for (int message = 0; message < count; message += 997)
            assertThat(keys.query("topic#" + message, 2, 0, Long.MAX_VALUE))
                    .containsExactly(new KeyIndex.Hit(100L * message, 100L * message + 32, 1000 + message));
        var checksum = new CRC32C();
        for (var name : new TreeSet<>(files("keys").names()))
            checksum.update(files("keys").bytes(name));
        assertThat(checksum.getValue()).isEqualTo(1_301_736_838L);
    }

    private boolean isSound(String index, RunFile.Layout layout, String name) throws IOException {
        int magic = MemorySegment.ofArray(files(index).bytes(name)).get(RunFile.INT, 0);
        return RunFile.open(files(index), magic, layout, name, false).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_crash_at_any_point_of_a_merge_loses_no_entry(boolean isPowerCut) throws IOException {
        long calls = 0;
        for (long call = 0; call <= calls; call++) {
            var test = new MergedRunsTest();
            var queues = test.queues();
            var keys = test.keys();
            // One less than is merged.
            ConsumeQueuesTest.feed(queues, 115);
            KeyIndexTest.feed(keys, 115);
            test.settle();
            var disk = test.node.disk();
            long before = disk.calls();
            if (call > 0) disk.faults().crashAtCall(call, isPowerCut ? test.node::cutPower : test.node::kill);
            test.world.after(1, () -> test.node.lane("a").post(() -> test.feedMore(queues, keys)));
            try {
                test.settle();
            } catch (NodeDied _) {
                // As planned.
            }
            if (call == 0) calls = disk.calls() - before;
            if (call == 0)
                assertThat(test.node.meter().count(StorageMetric.INDEX_RUNS_MERGED))
                        .isPositive();
            disk.faults().clear();
            disk.revive();
            test.node.kill();
            test.node.start();
            test.assertWholeAfterFeeding();
        }
        assertThat(calls).isGreaterThan(40);
    }

    private void feedMore(ConsumeQueues queues, KeyIndex keys) {
        try {
            ConsumeQueuesTest.feed(queues, 130);
            KeyIndexTest.feed(keys, 130);
        } catch (IOException e) {
            failures.add(e);
        }
    }

    /// What a run had is known without being fed again.
    private void assertWholeAfterFeeding() throws IOException {
        var queues = queues();
        var keys = keys();
        assertThat(queues.position()).isGreaterThanOrEqualTo(7_000);
        assertThat(keys.position()).isGreaterThanOrEqualTo(7_000);
        ConsumeQueuesTest.feed(queues, 150);
        KeyIndexTest.feed(keys, 150);
        ConsumeQueuesTest.assertHolds(queues, 0, 150);
        KeyIndexTest.assertHolds(keys, 150);
    }

    @Test
    void a_merged_index_can_be_truncated_and_expired_at_any_position() throws IOException {
        for (int cut = 0; cut <= 200; cut += 7) {
            var test = new MergedRunsTest();
            var queues = test.queues();
            var keys = test.keys();
            ConsumeQueuesTest.feed(queues, 200);
            KeyIndexTest.feed(keys, 200);
            test.settle();
            int start = cut / 2;
            queues.deleteBelow(100L * start);
            queues.truncateAfter(100L * cut);
            keys.truncateAfter(100L * cut);
            ConsumeQueuesTest.assertHolds(queues, start, cut);
            ConsumeQueuesTest.feed(queues, 200);
            KeyIndexTest.feed(keys, 200);
            ConsumeQueuesTest.assertHolds(queues, start, 200);
            KeyIndexTest.assertHolds(keys, 200);
            test.settle();
            test.node.cutPower();
            test.node.start();
            var again = test.queues();
            ConsumeQueuesTest.feed(again, 200);
            again.deleteBelow(100L * start);
            ConsumeQueuesTest.assertHolds(again, start, 200);
        }
    }

    @Test
    void a_damaged_run_is_not_merged_and_reading_it_fails() throws IOException {
        var queues = queues();
        ConsumeQueuesTest.feed(queues, 110);
        settle();
        files("queues").makeUnreadable(RunFile.name(0), 500);
        ConsumeQueuesTest.feed(queues, 400);
        settle();
        assertThat(queues.get(ConsumeQueuesTest.key(399), 399 / 5)).contains(ConsumeQueuesTest.entry(399));
        assertThat(files("queues").names()).contains(RunFile.name(0)).hasSizeLessThanOrEqualTo(FEW + 1);
        assertThat(failures).isEmpty();
        assertThatThrownBy(() -> ConsumeQueuesTest.assertHolds(queues, 0, 400)).hasMessageContaining("is damaged");
        node.kill();
        node.start();
        var again = queues();
        assertThat(again.position()).isZero();
        ConsumeQueuesTest.feed(again, 400);
        ConsumeQueuesTest.assertHolds(again, 0, 400);
    }

    @Test
    void an_unreadable_key_run_is_left_out_of_merges() throws IOException {
        var keys = keys();
        KeyIndexTest.feed(keys, 110);
        settle();
        files("keys").makeUnreadable(RunFile.name(0), 500);
        KeyIndexTest.feed(keys, 400);
        settle();
        assertThat(files("keys").names()).contains(RunFile.name(0)).hasSizeLessThanOrEqualTo(FEW + 1);
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isPositive();
        assertThat(failures).isEmpty();
    }

    /// As many files as four thousand million messages make, each with a key.
    @Test
    void the_merge_rule_bounds_the_file_count_and_the_write_amplification() {
        long run = 131_072 * 33L;
        var sizes = new ArrayList<Long>();
        long written = 0;
        for (int i = 0; i < 32_768; i++) {
            sizes.add(run);
            for (var range = MergeRule.next(sizes, Tuning.STANDARD);
                    !range.isEmpty();
                    range = MergeRule.next(sizes, Tuning.STANDARD)) {
                var merged = sizes.subList(range.from(), range.until());
                long bytes = merged.stream().mapToLong(Long::longValue).sum();
                assertThat(bytes).isLessThanOrEqualTo(MergeRule.MAX_BYTES.standard());
                written += bytes;
                merged.clear();
                sizes.add(range.from(), bytes);
            }
        }
        assertThat(sizes).hasSizeLessThan(250);
        assertThat(written).isLessThan(4 * 32_768 * run);
    }

    /// All of this happens in one task, before the first step of either merge runs.
    @Test
    void a_merge_that_is_aborted_before_its_first_step_does_not_disturb_the_next() throws IOException {
        var keys = keys();
        KeyIndexTest.feed(keys, 300);
        assertThat(files("keys").names()).contains("merging");
        keys.truncateAfter(29_900);
        KeyIndexTest.feed(keys, 330);
        settle();

        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isPositive();
        KeyIndexTest.assertHolds(keys, 330);
        assertThat(failures).isEmpty();
    }

    @Test
    void a_failed_fsync_of_a_merged_run_is_reported_and_the_old_runs_stay() throws IOException {
        var keys = keys();
        node.disk().faults().failFsyncs(name -> name.endsWith("merging"), 1);
        KeyIndexTest.feed(keys, 300);
        keys.flush();
        settle();
        assertThat(failures).hasSize(1);
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isZero();

        node.cutPower();
        node.start();
        KeyIndexTest.assertHolds(keys(), 300);
    }

    /// A merge reads its runs twice, and an entry may rot in between.
    @Test
    void a_region_that_gets_more_or_fewer_entries_than_were_counted_fails_the_merge() throws IOException {
        var out = new RunWriter(files("keys").create("merging", 0), 0);
        var regions = KeyRegion.of(new int[] {0, 1}, 1, out, KeyRegion.MIN_PIECE_BYTES);

        assertThatThrownBy(() -> regions.getFirst().add(new long[KeyEntries.WORDS], 0))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(regions.getLast()::end)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("changed");
    }
}
