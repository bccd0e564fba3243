// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.NodeDied;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How a log stores its history and its durable mark when segments are sealed and deleted.
final class RestartPointTest {
    private static final long SEGMENT = LogFixture.SEGMENT_BYTES;
    private static final long SECOND = 1_000_000_000;

    private final LogFixture fixture = new LogFixture(1);
    private final CommitLog log = fixture.format();

    RestartPointTest() throws IOException {
        fixture.appendAll(log, 1, 0, 1);
        fixture.persist(log);
    }

    /// Fills several segments, and returns as soon as they are durable.
    private void seal() throws IOException {
        fixture.appendAll(log, 1, 1, 60);
        fixture.on(log::persist);
        assertThat(fixture.world.runUntil(() -> log.persistedEnd() == log.end(), SECOND))
                .isTrue();
    }

    private byte[] storedHistory() {
        return fixture.shard().bytes(LogHistory.NAME);
    }

    @Test
    void seal_times_become_durable_in_the_background() throws IOException {
        var before = storedHistory();
        seal();
        assertThat(storedHistory()).isEqualTo(before);
        fixture.world.runFor(10 * SECOND);
        fixture.powerCut();
        assertThat(fixture.open().segments().getFirst().ageMillis()).isGreaterThan(9_000);
    }

    @Test
    void closing_stores_the_pending_seal_times() throws IOException {
        var names = fixture.shard().names();
        seal();
        fixture.on(log::close);
        fixture.world.runFor(10 * SECOND);
        assertThat(fixture.shard().names()).isEqualTo(names);
        assertThat(fixture.open().segments().getFirst().ageMillis()).isGreaterThan(9_000);
    }

    @Test
    void the_temporary_file_of_a_crashed_process_is_replaced() throws IOException {
        var names = fixture.shard().names();
        seal();
        fixture.kill();
        var next = fixture.open();
        fixture.appendAll(next, 1, 60, 120);
        fixture.persist(next);
        assertThat(fixture.failures).isEmpty();
        assertThat(fixture.shard().names()).isEqualTo(names);
    }

    @Test
    void a_failed_fsync_of_the_seal_times_stops_the_log() throws IOException {
        fixture.root().faults().failFsyncs(name -> name.contains(LogHistory.NAME), 1);
        seal();
        fixture.settle();
        assertThat(fixture.failures).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, SECOND})
    void a_deletion_right_after_sealing_survives_a_power_failure(long delayNanos) throws IOException {
        seal();
        fixture.on(() -> log.deleteBelow(2 * SEGMENT));
        var kept = LogFixture.texts(log);
        fixture.world.runFor(delayNanos);
        fixture.powerCut();
        assertThat(LogFixture.texts(fixture.open())).isEqualTo(kept);
    }

    @Test
    void deleting_old_segments_does_not_fsync_the_mark() throws IOException {
        seal();
        fixture.settle();
        fixture.root().faults().failFsyncs(name -> name.endsWith(DurableMark.NAME), 1);
        fixture.on(() -> log.deleteBelow(2 * SEGMENT));
        fixture.root().faults().clear();
        fixture.powerCut();
        assertThat(fixture.open().startPosition()).isEqualTo(2 * SEGMENT);
    }

    @Test
    void a_long_history_that_does_not_fit_on_the_disk_does_not_stop_the_log() throws IOException {
        fixture.on(() -> {
            for (int term = 1; term < 6_000; term++) LogFixture.append(log, term, "");
        });
        fixture.persist(log);
        fixture.root().limitFreeSpace(80 << 10);
        fixture.appendAll(log, 6_000, 0, 1);
        fixture.persist(log);
        assertThat(fixture.failures).isEmpty();
        fixture.powerCut();
        assertThat(fixture.open().terms()).hasSize(6_000);
    }

    /// The renames recreate a crash between the replacement of the history and the fsync of its directory.
    @Test
    void recovery_makes_a_new_start_durable_before_it_deletes_the_segments_below() throws IOException {
        for (int seed = 0; ; seed++) {
            var machine = new LogFixture(seed);
            var written = machine.format();
            machine.appendAll(written, 1, 0, 60);
            machine.persist(written);
            var oldHistory = machine.shard().read(LogHistory.NAME);
            machine.on(() -> written.deleteBelow(LogFixture.SEGMENT_BYTES));
            var expected = LogFixture.texts(written);
            machine.kill();
            machine.shard().rename(LogHistory.NAME, "new");
            machine.shard().replace(LogHistory.NAME, oldHistory);
            machine.shard().rename("new", LogHistory.NAME);

            if (!losesPowerInRecovery(machine, seed / 8)) return;

            assertThat(LogFixture.texts(machine.open())).containsSequence(expected);
        }
    }

    @Test
    void recovery_makes_the_note_of_a_reset_durable_before_it_deletes_the_segments() throws IOException {
        for (int seed = 0; ; seed++) {
            var machine = new LogFixture(seed);
            var written = machine.format();
            machine.appendAll(written, 1, 0, 60);
            machine.persist(written);
            machine.kill();
            new RecoveryNotes(machine.shard()).resetBegun(new LogPoint(2, 100 * SEGMENT, 7));
            machine.shard().rename("reset", "new");
            machine.shard().fsyncNames();
            machine.shard().rename("new", "reset");

            if (!losesPowerInRecovery(machine, seed / 8)) return;

            assertThat(machine.open().end()).isIn(written.end(), 100 * SEGMENT);
        }
    }

    /// Cuts the power at this disk call, and restarts the machine. Returns false if recovery makes fewer calls.
    private static boolean losesPowerInRecovery(LogFixture machine, int call) throws IOException {
        machine.root().faults().crashAtCall(call, machine.node::cutPower);
        try {
            machine.open();
            return false;
        } catch (NodeDied _) {
            machine.root().faults().clear();
            machine.node.start();
            return true;
        }
    }
}
