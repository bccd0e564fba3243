// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.CachedReads;
import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class TimerIndexTest {
    private static final IndexConfig TINY = new IndexConfig(10, 1 << 20);

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final List<IOException> failures = new ArrayList<>();

    TimerIndexTest() {
        node.start();
    }

    private TimerIndex open() throws IOException {
        return open(TINY);
    }

    private TimerIndex open(IndexConfig config) throws IOException {
        return TimerIndex.open(
                new StorageContext(node.disk().directory("group-0"), node.lane("a"), node.clock(), node.meter()),
                config,
                IndexMemory.standalone(),
                failures::add);
    }

    /// Effect of the record at `100 * i` of an imagined log: adds a timer, or marks an earlier one as done.
    private record Step(TimerKey key, boolean isDone) {}

    private static List<Step> log(int snapshot, int length) {
        var random = new Random(snapshot);
        var steps = new ArrayList<Step>();
        var open = new ArrayList<TimerKey>();
        for (int i = 0; i < length; i++) {
            if (!open.isEmpty() && random.nextInt(5) < 2) {
                steps.add(new Step(open.remove(random.nextInt(open.size())), true));
            } else {
                var key = new TimerKey(1000 + random.nextInt(40), 100L * i);
                open.add(key);
                steps.add(new Step(key, false));
            }
        }
        return steps;
    }

    private static void feed(TimerIndex index, List<Step> log, int until) throws IOException {
        for (int i = (int) (index.position() / 100); i < until; i++) {
            var step = log.get(i);
            if (step.isDone) index.done(step.key);
            else index.add(step.key);
            index.fedTo(100L * (i + 1));
        }
    }

    private static List<TimerKey> pending(List<Step> log, int until) {
        var pending = new TreeSet<TimerKey>();
        for (var step : log.subList(0, until)) {
            if (step.isDone) pending.remove(step.key);
            else pending.add(step.key);
        }
        return List.copyOf(pending);
    }

    /// Takes all, in steps, and gives them back.
    private static List<TimerKey> takeAll(TimerIndex index) throws IOException {
        var all = new ArrayList<TimerKey>();
        index.release();
        while (index.nextDueMillis().isPresent()) all.addAll(index.take(Long.MAX_VALUE, 7));
        assertThat(index.takenCount()).isEqualTo(all.size());
        index.release();
        return all;
    }

    private static void assertHolds(TimerIndex index, List<Step> log, int until) throws IOException {
        var expected = pending(log, until);
        assertThat(takeAll(index)).isEqualTo(expected);
        assertThat(index.pendingCount()).isEqualTo(expected.size());
    }

    @Test
    void crashes_and_truncations_during_slow_deletions_neither_lose_nor_revive_a_timer() throws IOException {
        node.disk().pageCache().coldReadTakes(1_000_000);
        var log = log(1, 6000);
        var random = new Random(1);
        var index = open();
        for (int until = 400; until <= log.size(); until += 40) {
            long start = 100L * (until - 400);
            index.deleteBelow(start);
            feed(index, log, until);
            world.runFor(random.nextLong(30_000_000));
            if (random.nextInt(4) == 0) index.truncateAfter(100L * (until - random.nextInt(30)));
            if (random.nextInt(3) == 0) {
                node.cutPower();
                node.start();
                index = open();
                index.deleteBelow(start);
            }
            feed(index, log, until);

            var expected = pending(log, until).stream().filter(key -> key.position() >= start);
            assertThat(takeAll(index)).isEqualTo(expected.toList());
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void a_log_that_replaces_a_diverged_one_has_its_timers_below_the_former_start() throws IOException {
        var index = open();
        index.resetTo(0);
        index.deleteBelow(10_000);

        index.resetTo(0);

        var log = log(1, 60);
        feed(index, log, log.size());
        index.flush();
        assertHolds(index, log, log.size());
    }

    @Test
    void a_log_that_is_truncated_below_its_former_start_has_its_new_timers() throws IOException {
        var index = open();
        index.resetTo(0);
        index.deleteBelow(10_000);

        index.truncateAfter(0);

        var log = log(1, 60);
        feed(index, log, log.size());
        index.flush();
        assertHolds(index, log, log.size());
    }

    @Test
    void an_index_that_ends_before_the_log_counts_the_copy_of_a_deleted_timer() throws IOException {
        var index = open();
        index.resetTo(100);
        index.deleteBelow(1000);

        var copy = new TimerKey(50, 1200);
        index.add(copy);
        index.fedTo(1300);
        index.flush();
        index.done(new TimerKey(50, 200));

        assertThat(index.pendingCount()).isEqualTo(1);
        assertThat(takeAll(index)).containsExactly(copy);
    }

    @Test
    void a_truncation_of_the_run_in_which_the_log_begins_leaves_the_count_exact() throws IOException {
        var index = open();
        index.fedTo(100);
        index.flush();
        var original = new TimerKey(50, 200);
        var copy = new TimerKey(50, 1200);
        index.add(original);
        index.done(original);
        index.add(copy);
        index.fedTo(2000);
        index.flush();
        index.deleteBelow(1000);

        index.truncateAfter(1500);
        index.fedTo(1100);
        index.flush();
        index.done(original);
        index.add(copy);
        assertThat(index.pendingCount()).isEqualTo(1);
        assertThat(takeAll(index)).containsExactly(copy);
    }

    @Test
    void a_run_that_is_written_for_retention_is_kept_at_the_next_start() throws IOException {
        var log = log(1, 5);
        var index = open();
        feed(index, log, 5);
        index.flushStep();
        index.close();

        var reopened = open();
        assertThat(reopened.position()).isEqualTo(500);
        assertHolds(reopened, log, 5);
    }

    @Test
    void timers_are_taken_when_they_are_due_and_in_their_order() throws IOException {
        var index = open();
        for (long due : new long[] {30, 10, 20, 10}) index.add(new TimerKey(due, 100 + index.pendingCount()));
        assertThat(index.nextDueMillis()).hasValue(Long.MIN_VALUE);
        assertThat(index.take(9, 10)).isEmpty();
        assertThat(index.nextDueMillis()).hasValue(10);
        assertThat(index.take(20, 2)).containsExactly(new TimerKey(10, 101), new TimerKey(10, 103));
        assertThat(index.take(20, 2)).containsExactly(new TimerKey(20, 102));
        assertThat(index.nextDueMillis()).hasValue(30);
        assertThat(index.pendingCount()).isEqualTo(4);
    }

    @Test
    void pending_timers_match_the_log_under_any_order_of_writes_merges_and_takes() throws IOException {
        for (int snapshot = 0; snapshot < 20; snapshot++) {
            var log = log(snapshot, 1500);
            var index = open();
            index.resetTo(0);
            var random = new Random(snapshot);
            for (int until = 1; until <= log.size(); until += 1 + random.nextInt(60)) {
                feed(index, log, until);
                if (random.nextBoolean()) world.runFor(1_000_000_000);
                if (random.nextBoolean()) index.take(1000 + random.nextInt(40), random.nextInt(20));
                if (random.nextInt(4) == 0) assertHolds(index, log, until);
            }
            index.close();
        }
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isPositive();
        assertThat(failures).isEmpty();
    }

    @Test
    void a_cursor_visits_each_timer_that_is_pending_when_it_passes_while_the_index_changes() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            var log = log(seed, 900);
            var random = new Random(seed);
            var index = open();
            index.resetTo(0);
            var cursor = new TimerCursor(index);
            for (int until = 300; !cursor.isOver(); until = Math.min(log.size(), until + random.nextInt(4))) {
                feed(index, log, until);
                if (random.nextInt(8) == 0) world.runFor(1_000_000_000);
                if (random.nextInt(8) == 0) index.take(1000 + random.nextInt(40), random.nextInt(40));
                if (random.nextInt(30) == 0) index.release();
                var ahead = pending(log, until).stream()
                        .filter(key -> !cursor.hasPassed(key))
                        .toList();
                var visited = cursor.next().stream().toList();
                assertThat(visited)
                        .isEqualTo(ahead.stream().filter(cursor::hasPassed).toList());
            }
            index.close();
        }
    }

    @Test
    void reindexing_restores_the_timers_after_a_crash_at_any_time() throws IOException {
        var log = log(7, 900);
        var random = new Random(7);
        open().close();
        for (int until = 30; until <= log.size(); until += 30) {
            var index = open();
            feed(index, log, until);
            index.take(1000 + random.nextInt(40), 5);
            world.runFor(random.nextInt(3) * 20_000_000L);
            if (random.nextBoolean()) node.cutPower();
            else node.kill();
            node.start();
            var again = open();
            feed(again, log, until);
            assertHolds(again, log, until);
            again.close();
        }
    }

    @Test
    void the_index_can_be_truncated_at_any_position_and_appended_to_again() throws IOException {
        var log = log(3, 400);
        for (int cut = 0; cut <= 400; cut += 7) {
            var index = open();
            feed(index, log, 400);
            world.runFor(1_000_000_000);
            index.truncateAfter(100L * cut);
            assertThat(index.position()).isLessThanOrEqualTo(100L * cut);
            feed(index, log, cut);
            assertHolds(index, log, cut);
            feed(index, log, 400);
            assertHolds(index, log, 400);
            index.close();
        }
    }

    @Test
    void a_scan_finds_all_timers_below_a_position_while_the_index_changes() throws IOException {
        var log = log(5, 3000);
        var index = open();
        feed(index, log, 2000);
        var expected = pending(log, 3000).stream()
                .filter(key -> key.position() < 120_000)
                .toList();
        var scan = index.below(120_000);
        var found = new TreeSet<TimerKey>();
        for (int until = 2000; !scan.isOver(); until = Math.min(3000, until + 20)) {
            found.addAll(scan.next(30));
            feed(index, log, until);
            world.runFor(20_000_000);
        }
        feed(index, log, 3000);
        assertThat(found).containsAll(expected).allMatch(key -> key.position() < 120_000);
    }

    @Test
    void a_reset_index_has_no_pending_timers() throws IOException {
        var index = open();
        feed(index, log(1, 200), 200);
        index.resetTo(50_000);
        index.done(new TimerKey(1000, 300));
        assertThat(index.pendingCount()).isZero();
        assertThat(index.position()).isEqualTo(50_000);
        assertThat(takeAll(index)).isEmpty();
    }

    @Test
    void a_damaged_run_fails_the_read_and_is_rebuilt_from_the_log() throws IOException {
        var log = log(9, 300).stream().filter(step -> !step.isDone).toList();
        var index = open();
        feed(index, log, log.size());
        index.flush();
        index.close();
        var directory = node.disk().directory("group-0").directory("timers");
        directory.rot(directory.names().getFirst(), RunFile.HEADER_BYTES + TimerRun.TABLE_BYTES + 3, 1);

        var damaged = open();
        assertThatThrownBy(() -> takeAll(damaged)).isInstanceOf(DamagedRunException.class);
        damaged.close();

        var again = open();
        assertThat(again.position()).isZero();
        feed(again, log, log.size());
        assertHolds(again, log, log.size());
    }

    @Test
    void a_running_index_drops_a_damaged_run_and_is_rebuilt_without_a_restart() throws IOException {
        var log = log(9, 300).stream().filter(step -> !step.isDone).toList();
        var index = open();
        feed(index, log, log.size());
        index.flush();
        index.close();
        var directory = node.disk().directory("group-0").directory("timers");
        directory.rot(directory.names().getFirst(), RunFile.HEADER_BYTES + TimerRun.TABLE_BYTES + 3, 1);
        var damaged = open();
        var drops = new ArrayList<CachedReads.Step<IOException>>();
        damaged.repairWith(drops::add);

        node.lane("a").run(() -> {
            try {
                assertThat(CachedReads.ifCached(() -> takeAll(damaged))).isEmpty();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        world.runFor(1_000_000_000);
        assertThat(drops).hasSize(1);
        drops.getFirst().run();

        assertThat(damaged.position()).isZero();
        feed(damaged, log, log.size());
        assertHolds(damaged, log, log.size());
    }

    @Test
    void a_run_with_an_unreadable_sector_is_rebuilt_from_the_log() throws IOException {
        var config = new IndexConfig(10_000, 1 << 20);
        var log = log(9, 2_000).stream().filter(step -> !step.isDone).toList();
        var index = open(config);
        // Newer files follow, so that a start does not verify the first one.
        for (int left = RunFiles.MAX_UNSYNCED; left >= 0; left--) {
            feed(index, log, log.size() - left);
            index.flush();
        }
        index.close();
        var directory = node.disk().directory("group-0").directory("timers");
        directory.makeUnreadable(directory.names().getFirst(), 10_000);

        var damaged = open(config);
        assertThatThrownBy(() -> takeAll(damaged)).isInstanceOf(IOException.class);
        damaged.close();

        var again = open(config);
        assertThat(again.position()).isZero();
        feed(again, log, log.size());
        assertHolds(again, log, log.size());
    }

    @Test
    void a_scan_below_a_position_includes_timers_that_are_only_in_memory() throws IOException {
        var log = log(5, 90);
        var index = open(new IndexConfig(1_000, 1 << 20));
        feed(index, log, 90);
        var found = new TreeSet<TimerKey>();
        for (var scan = index.below(8_000); !scan.isOver(); ) found.addAll(scan.next(3));
        assertThat(found)
                .isNotEmpty()
                .containsExactlyElementsOf(pending(log, 90).stream()
                        .filter(key -> key.position() < 8_000)
                        .toList());
    }

    @Test
    void taken_timers_stay_taken_when_a_full_disk_aborts_their_run() throws IOException {
        var index = open(new IndexConfig(100_000, 1 << 30));
        for (int i = 0; i < 10_000; i++) index.add(new TimerKey(50, 100L * i));
        index.fedTo(1_000_000);
        assertThat(index.take(50, 10_000)).hasSize(10_000);

        for (long free = 0;
                node.disk().directory("group-0").directory("timers").names().isEmpty();
                free += 1 << 15) {
            node.disk().restoreFreeSpace();
            node.disk().limitFreeSpace(free);
            index.flushStep();
            assertThat(index.take(50, 1)).as("%d bytes free", free).isEmpty();
        }

        assertThat(takeAll(index)).hasSize(10_000);
    }
}
