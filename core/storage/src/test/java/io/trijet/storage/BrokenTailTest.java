// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.world.SimulatedDisk;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Records above the durable mark were either torn, and never acknowledged, or are damaged, and must be refetched.
final class BrokenTailTest {
    private static final int SECTOR = 512;
    private static final int MARKED = 40;
    private static final int MESSAGES = 80;

    private interface Damage {
        void to(SimulatedDisk segments, String name, long offset);
    }

    /// A log whose last records were fsynced, while the mark that covers them was not.
    private static final class Crashed {
        private final LogFixture fixture = new LogFixture(1);
        private final List<Long> ends = new ArrayList<>();
        private final long marked;

        Crashed() throws IOException {
            var log = fixture.format();
            fixture.appendAll(log, 1, 0, MARKED);
            fixture.persist(log);
            fixture.settle();
            var olderMark = fixture.shard().bytes(DurableMark.NAME);
            marked = log.end();
            fixture.on(() -> {
                for (int i = MARKED; i < MESSAGES; i++) {
                    LogFixture.append(log, 1, LogFixture.text(i));
                    ends.add(log.end());
                }
            });
            fixture.persist(log);
            fixture.kill();
            fixture.shard().replace(DurableMark.NAME, MemorySegment.ofArray(olderMark));
        }

        CommitLog open(long position, Damage damage, DamagePolicy policy) throws IOException {
            long start = position - position % LogFixture.SEGMENT_BYTES;
            damage.to(fixture.segments(), Segment.name(start), position - start);
            fixture.open(LogFixture.TINY, policy);
            fixture.powerCut();
            return fixture.open(LogFixture.TINY, policy);
        }

        void assertLostUntilRefetched(long position, Damage damage) throws IOException {
            var log = open(position, damage, DamagePolicy.REPAIR);
            assertThat(log.damage()).as("damage at %d", position).isPresent();
            assertThat(log.damage().orElseThrow().until()).isGreaterThan(ends.getLast() - 8);
            fixture.appendAll(log, 1, LogFixture.texts(log).size(), MESSAGES + 10);
            fixture.persist(log);
            assertThat(log.damage()).isEmpty();
        }
    }

    private final Crashed sample = new Crashed();

    BrokenTailTest() throws IOException {}

    private long firstSector() {
        return (sample.marked / SECTOR + 1) * SECTOR;
    }

    @Test
    void a_flipped_bit_in_the_tail_is_reported_as_damage_until_it_is_refetched() throws IOException {
        long lastRecord = sample.ends.get(sample.ends.size() - 2);
        for (long at = sample.marked; at < sample.ends.getLast(); at += 13) {
            int bit = (int) (at % 8);
            boolean isLastLength = at >= lastRecord && at < lastRecord + Integer.BYTES;
            if (!isLastLength)
                new Crashed().assertLostUntilRefetched(at, (segments, name, offset) -> segments.rot(name, offset, bit));
        }
    }

    @Test
    void a_corrupt_length_that_points_into_the_zero_fill_is_reported_as_damage() throws IOException {
        long record = sample.ends.get(sample.ends.size() - 3);
        new Crashed().assertLostUntilRefetched(record + 2, (segments, name, offset) -> segments.rot(name, offset, 0));
    }

    @Test
    void an_unreadable_or_misdirected_sector_is_damage() throws IOException {
        for (long at = firstSector(); at < sample.ends.getLast(); at += SECTOR) {
            new Crashed().assertLostUntilRefetched(at, SimulatedDisk::makeUnreadable);
            if (at % LogFixture.SEGMENT_BYTES > 0)
                new Crashed().assertLostUntilRefetched(at, (segments, name, to) -> segments.misplace(name, 0, to));
        }
    }

    @Test
    void zeros_in_a_record_do_not_hide_its_unreadable_sector() throws IOException {
        var fixture = new LogFixture(1);
        var log = fixture.format();
        fixture.on(() -> LogFixture.append(log, 1, "\0".repeat(2 * SECTOR) + "x".repeat(SECTOR)));
        fixture.on(log::write);
        fixture.kill();
        fixture.segments().makeUnreadable(Segment.name(0), 2 * SECTOR);

        assertThat(fixture.open(LogFixture.TINY, DamagePolicy.REPAIR).damage()).isPresent();
    }

    @Test
    void a_sector_of_zeros_is_a_torn_write() throws IOException {
        for (long at = firstSector(); at < sample.ends.getLast(); at += SECTOR)
            assertThat(new Crashed()
                            .open(at, SimulatedDisk::zeroSector, DamagePolicy.REPAIR)
                            .damage())
                    .as("sector at %d", at)
                    .isEmpty();
    }

    @Test
    void an_inspection_reports_damage_but_no_torn_write() throws IOException {
        long position = firstSector();
        var name = Segment.name(position - position % LogFixture.SEGMENT_BYTES);
        var fixture = sample.fixture;

        fixture.segments().rot(name, position % LogFixture.SEGMENT_BYTES, 1);
        assertThat(LogInspection.verify(fixture.shard(), LogFixture.SEGMENT_BYTES)
                        .damage())
                .isPresent();
        fixture.segments().zeroSector(name, position % LogFixture.SEGMENT_BYTES);
        assertThat(LogInspection.verify(fixture.shard(), LogFixture.SEGMENT_BYTES)
                        .damage())
                .isEmpty();
    }

    @Test
    void an_unreplicated_log_starts_despite_a_damaged_tail_and_saves_it_as_diverged() throws IOException {
        var log = sample.open(firstSector(), (segments, name, at) -> segments.rot(name, at, 1), DamagePolicy.REFUSE);

        assertThat(log.damage()).isEmpty();
        assertThat(LogInspection.diverged(sample.fixture.shard()))
                .singleElement()
                .matches(tail -> tail.from().position() == log.end());
    }

    @Test
    void a_torn_tail_after_a_power_cut_is_never_reported_as_damage() throws IOException {
        long torn = 0;
        for (int seed = 0; seed < 300; seed++) {
            var fixture = new LogFixture(seed);
            var log = fixture.format();
            for (int round = 0; round < 3; round++) {
                var open = log;
                fixture.appendAll(open, 1, 0, seed % 50);
                fixture.on(open::write);
                fixture.appendAll(open, 1, 0, 30);
                fixture.on(open::persist);
                fixture.powerCut();
                log = fixture.open(LogFixture.TINY, DamagePolicy.REPAIR);
                assertThat(log.damage()).as("seed %d", seed).isEmpty();
                torn += fixture.meter().count(StorageMetric.TORN_TAILS_DROPPED);
            }
        }
        assertThat(torn).isPositive();
    }

    @Test
    void a_transient_read_error_does_not_truncate_the_log() throws IOException {
        var log = sample.open(
                sample.ends.getLast() - 1,
                (segments, name, _) -> segments.faults().failReads(path -> path.endsWith(name), 2),
                DamagePolicy.REFUSE);
        assertThat(log.end()).isEqualTo(sample.ends.getLast());
    }
}
