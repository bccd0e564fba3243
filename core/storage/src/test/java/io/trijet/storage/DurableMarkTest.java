// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DurableMarkTest {
    private static final long INTERVAL = 100_000_000;

    private static LogPoint at(long position) {
        return new LogPoint(1, position, (int) position * 7);
    }

    private static DurableMark open(LogFixture fixture) throws IOException {
        DurableMark.format(fixture.shard(), at(0));
        return reopen(fixture);
    }

    private static DurableMark reopen(LogFixture fixture) throws IOException {
        var stored = new StoredValue(fixture.shard(), LogHistory.NAME);
        LogHistory.format(stored, new LogPoint(0, 0, 0), fixture.context().clock());
        return DurableMark.open(
                fixture.context(), LogHistory.load(stored, fixture.context().clock()), INTERVAL);
    }

    @Test
    void after_a_power_cut_the_durable_mark_is_a_recently_set_position() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            var fixture = new LogFixture(seed);
            var mark = open(fixture);
            var chance = fixture.world.random("test");
            List<Long> set = new ArrayList<>(List.of(0L));
            long old = 0;
            int moves = 1 + chance.nextInt(200);
            long[] nanos = new long[moves + 1];
            for (int i = 1; i <= moves; i++) {
                long position = 8L * i;
                fixture.on(() -> mark.moveTo(at(position)));
                set.add(position);
                nanos[i] = fixture.world.nanos();
                fixture.world.runFor(chance.nextLong(20_000_000));
            }
            // A force that began an interval ago has ended unless it was one of the slow ones.
            for (int i = 1; i <= moves; i++) if (nanos[i] < fixture.world.nanos() - 2 * INTERVAL) old = 8L * i;
            fixture.powerCut();
            var found = DurableMark.inspect(fixture.shard()).orElseThrow();
            assertThat(found.position()).as("seed %d", seed).isIn(set).isGreaterThanOrEqualTo(old);
            assertThat(found).isEqualTo(found.position() == 0 ? at(0) : at(found.position()));
        }
    }

    @Test
    void a_lowered_durable_mark_stays_lowered_after_a_power_cut() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            var fixture = new LogFixture(seed);
            var mark = open(fixture);
            var chance = fixture.world.random("test");
            for (int i = 1; i < 20; i++) {
                long position = 100L * i;
                fixture.on(() -> mark.moveTo(at(position)));
                fixture.world.runFor(chance.nextLong(100_000_000));
            }
            fixture.on(() -> mark.setDurably(at(40)));
            fixture.world.runFor(chance.nextLong(300_000_000));
            if (seed % 2 == 0) fixture.on(() -> mark.moveTo(at(48)));
            fixture.world.runFor(chance.nextLong(300_000_000));
            fixture.powerCut();
            assertThat(DurableMark.inspect(fixture.shard()).orElseThrow().position())
                    .as("seed %d", seed)
                    .isIn(40L, 48L);
        }
    }

    /// It may just be moving further up, and wait for the force before.
    @Test
    void the_durable_mark_is_never_above_the_truncation_point_after_a_power_cut() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            var fixture = new LogFixture(seed);
            var mark = open(fixture);
            var chance = fixture.world.random("test");
            fixture.on(() -> mark.moveTo(at(30)));
            fixture.world.runFor(INTERVAL + chance.nextLong(INTERVAL / 10));
            fixture.on(() -> mark.moveTo(at(100)));
            fixture.on(() -> mark.truncateTo(at(40)));
            fixture.world.runFor(5 * INTERVAL);
            fixture.powerCut();
            assertThat(DurableMark.inspect(fixture.shard()).orElseThrow().position())
                    .as("seed %d", seed)
                    .isIn(30L, 40L);
        }
    }

    @Test
    void one_damaged_slot_is_tolerated_and_two_are_an_error() throws IOException {
        var fixture = new LogFixture(1);
        var mark = open(fixture);
        fixture.on(() -> mark.setDurably(at(8)));
        fixture.on(() -> mark.setDurably(at(16)));
        mark.close();
        fixture.shard().rot(DurableMark.NAME, 20, 3);
        var again = reopen(fixture);
        assertThat(again.point()).isEqualTo(at(8));
        assertThat(fixture.meter().count(StorageMetric.MARK_SLOTS_IGNORED)).isEqualTo(1);
        again.close();
        fixture.shard().rot(DurableMark.NAME, 4096 + 20, 3);
        assertThatThrownBy(() -> reopen(fixture)).hasMessageContaining("both slots of durable-mark are damaged");
    }

    @Test
    void a_damaged_second_slot_does_not_become_a_mark_at_position_zero() throws IOException {
        var fixture = new LogFixture(1);
        var mark = open(fixture);
        fixture.on(() -> mark.setDurably(at(8)));
        fixture.on(() -> mark.setDurably(at(16)));
        mark.close();
        fixture.shard().rot(DurableMark.NAME, 4096 + 20, 3);
        reopen(fixture).close();
        fixture.shard().rot(DurableMark.NAME, 20, 3);
        assertThatThrownBy(() -> reopen(fixture)).hasMessageContaining("both slots of durable-mark are damaged");
    }

    /// After a failed force the page cache shows a mark that the disk does not have.
    @Test
    void a_durable_mark_read_at_startup_survives_a_later_power_cut() throws IOException {
        int found = 0;
        for (int seed = 0; seed < 100; seed++) {
            var fixture = new LogFixture(seed);
            var mark = open(fixture);
            fixture.on(() -> mark.setDurably(at(8)));
            fixture.root().faults().failFsyncs(name -> name.endsWith(DurableMark.NAME), 1);
            assertThatThrownBy(() -> fixture.on(() -> mark.setDurably(at(16)))).isInstanceOf(IOException.class);
            fixture.kill();
            var point = reopen(fixture).point();
            if (point.equals(at(16))) found++;
            fixture.powerCut();
            assertThat(DurableMark.inspect(fixture.shard())).as("seed %d", seed).contains(point);
        }
        assertThat(found).isPositive();
    }

    @Test
    void an_unreadable_slot_is_ignored_and_later_rewritten() throws IOException {
        var fixture = new LogFixture(1);
        var mark = open(fixture);
        for (int i = 1; i <= 4; i++) {
            long position = 8L * i;
            fixture.on(() -> mark.setDurably(at(position)));
        }
        mark.close();
        fixture.shard().makeUnreadable(DurableMark.NAME, 20);
        var again = reopen(fixture);
        assertThat(again.point()).isIn(at(24), at(32));
        for (int i = 5; i <= 8; i++) {
            long position = 8L * i;
            fixture.on(() -> again.setDurably(at(position)));
        }
        again.close();
        assertThat(reopen(fixture).point()).isEqualTo(at(64));
    }

    @Test
    void opening_the_mark_of_an_unformatted_directory_fails_with_the_reason() {
        var fixture = new LogFixture(1);
        assertThatThrownBy(() -> reopen(fixture)).hasMessageContaining("never formatted");
    }
}
