// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.record.CorruptRecordException;
import io.trijet.world.NodeDied;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Bytes that rot while the log is open: found in the background, repaired in their place, never served
/// meanwhile.
final class ScrubTest {
    private static final StorageConfig SCRUBBED =
            LogFixture.TINY.withScrub(new ScrubConfig(64L << 20, Duration.ofSeconds(1)));
    private static final int MESSAGES = 60;

    private final LogFixture fixture = new LogFixture(1);
    private final List<Long> positions = new ArrayList<>();
    private CommitLog log;
    private byte[] whole;

    ScrubTest() throws IOException {
        log = fixture.format(SCRUBBED);
        fixture.on(() -> {
            for (int i = 0; i < MESSAGES; i++) positions.add(LogFixture.append(log, 1, LogFixture.text(i)));
        });
        fixture.persist(log);
        whole = LogFixture.bytes(log);
    }

    private void scrub() throws IOException {
        fixture.on(log::startScrubbing);
        pass();
    }

    private void pass() {
        fixture.world.runFor(Duration.ofSeconds(3).toNanos());
    }

    private void rot(long position) {
        long start = position - position % LogFixture.SEGMENT_BYTES;
        fixture.segments().rot(Segment.name(start), position - start, 2);
    }

    private MemorySegment original(CorruptRange corruptRange) {
        return MemorySegment.ofArray(whole).asSlice(corruptRange.before().position(), corruptRange.bytes());
    }

    private long end(int number) {
        return number + 1 < positions.size() ? positions.get(number + 1) : log.end();
    }

    @Test
    void scrubbing_an_intact_log_reads_all_of_it_and_finds_no_damage() throws IOException {
        scrub();
        long passes = fixture.meter().count(StorageMetric.SCRUB_PASSES);
        assertThat(passes).isBetween(1L, 3L);
        assertThat(fixture.meter().count(StorageMetric.SCRUBBED_BYTES)).isGreaterThanOrEqualTo(passes * log.end());
        assertThat(log.corruptRanges()).isEmpty();
    }

    @Test
    void a_bit_in_any_part_of_a_record_is_found_with_exactly_the_record_as_its_extent() throws IOException {
        for (int offset : new int[] {0, 1, 3, 4, 9, 13, 20, 25, 33}) {
            for (int number : new int[] {0, 7, 30, MESSAGES - 1}) {
                var test = new ScrubTest();
                long position = test.positions.get(number);
                test.rot(position + offset);
                test.scrub();
                assertThat(test.log.corruptRanges())
                        .as("byte %d of record %d", offset, number)
                        .hasSize(1);
                var corruptRange = test.log.corruptRanges().getFirst();
                assertThat(corruptRange.before().position()).isEqualTo(position);
                assertThat(corruptRange.after().position())
                        .as("byte %d of record %d", offset, number)
                        .isEqualTo(test.end(number));
                assertThat(corruptRange.file())
                        .isEqualTo("log/" + Segment.name(position - position % LogFixture.SEGMENT_BYTES));
                assertThat(test.fixture.meter().count(StorageMetric.DAMAGED_RANGES_FOUND))
                        .isEqualTo(1);
                test.fixture.on(() -> assertThat(test.log.repair(corruptRange, test.original(corruptRange)))
                        .isTrue());
                test.fixture.settle();
                assertThat(test.log.corruptRanges()).isEmpty();
                assertThat(LogFixture.bytes(test.log)).isEqualTo(test.whole);
            }
        }
    }

    @Test
    void a_zeroed_page_over_several_records_is_one_range_and_two_far_apart_are_two() throws IOException {
        for (int i = 0; i < 512; i++) rot(positions.get(5) + i);
        rot(positions.get(40) + 33);
        scrub();
        assertThat(log.corruptRanges()).hasSize(2);
        for (var corruptRange : List.copyOf(log.corruptRanges())) {
            fixture.on(() ->
                    assertThat(log.repair(corruptRange, original(corruptRange))).isTrue());
            fixture.settle();
        }
        assertThat(log.corruptRanges()).isEmpty();
        assertThat(fixture.meter().count(StorageMetric.DAMAGE_REPAIRED)).isEqualTo(2);
        assertThat(LogFixture.bytes(log)).isEqualTo(whole);
        fixture.powerCut();
        assertThat(LogFixture.bytes(fixture.open())).isEqualTo(whole);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_repair_that_the_process_did_not_survive_is_on_the_disk_after_the_next_start(boolean fsyncFails)
            throws IOException {
        for (int number = 0; number < MESSAGES; number += 5) {
            var test = new ScrubTest();
            test.rot(test.positions.get(number) + 35);
            test.scrub();
            var corruptRange = test.log.corruptRanges().getFirst();
            if (fsyncFails) test.fixture.node.disk().faults().failFsyncs(name -> name.contains("log/"), 1);
            test.fixture.on(() -> test.log.repair(corruptRange, test.original(corruptRange)));
            if (fsyncFails) test.fixture.settle();
            test.fixture.kill();
            test.fixture.node.disk().faults().clear();
            var log = test.fixture.open(SCRUBBED, DamagePolicy.REPAIR);
            // What the failed force took is found again.
            for (var left : List.copyOf(log.corruptRanges())) {
                test.fixture.on(
                        () -> assertThat(log.repair(left, test.original(left))).isTrue());
                test.fixture.settle();
            }
            assertThat(log.corruptRanges()).isEmpty();
            test.fixture.powerCut();
            assertThat(LogFixture.bytes(test.fixture.open()))
                    .as("record %d", number)
                    .isEqualTo(test.whole);
        }
    }

    @Test
    void a_repair_rejects_any_bytes_other_than_the_original_records() throws IOException {
        rot(positions.get(7) + 35);
        scrub();
        var corruptRange = log.corruptRanges().getFirst();
        var damaged = LogFixture.segmentBytes(fixture, 0);
        var changed = original(corruptRange).toArray(ValueLayout.JAVA_BYTE);
        changed[40] ^= 1;
        var wrong = List.of(
                MemorySegment.ofArray(changed),
                original(corruptRange).asSlice(0, corruptRange.bytes() - 8),
                MemorySegment.ofArray(whole).asSlice(positions.get(8), corruptRange.bytes()),
                MemorySegment.ofArray(new byte[(int) corruptRange.bytes()]),
                MemorySegment.ofArray(new byte[0]));
        for (var records : wrong)
            fixture.on(() -> assertThat(log.repair(corruptRange, records)).isFalse());
        fixture.settle();
        assertThat(LogFixture.segmentBytes(fixture, 0)).isEqualTo(damaged);
        assertThat(log.corruptRanges()).hasSize(1);
    }

    @Test
    void damage_found_by_a_read_is_scrubbed_at_once_even_if_scrubbing_is_off() throws IOException {
        fixture.on(log::close);
        fixture.kill();
        log = fixture.open(LogFixture.TINY.withScrub(new ScrubConfig(0, Duration.ZERO)), DamagePolicy.REFUSE);
        fixture.on(log::startScrubbing);
        long position = positions.get(9);
        rot(position + 40);
        pass();
        assertThat(log.corruptRanges()).isEmpty();
        assertThatThrownBy(() -> log.read(position, position + 32, 5)).isInstanceOf(CorruptRecordException.class);
        fixture.world.runFor(Duration.ofMillis(100).toNanos());
        assertThat(log.corruptRanges())
                .extracting(corruptRange -> corruptRange.before().position())
                .containsExactly(position);
        // The point that ends before it is known all the same: a leader and its follower can go on agreeing on
        // it.
        assertThat(log.pointAt(position))
                .isEqualTo(log.corruptRanges().getFirst().before());
    }

    @Test
    void all_suspected_records_are_scrubbed_in_any_order_and_the_scrubber_then_idles() throws IOException {
        fixture.on(log::close);
        fixture.kill();
        log = fixture.open(LogFixture.TINY.withScrub(new ScrubConfig(0, Duration.ZERO)), DamagePolicy.REFUSE);
        fixture.on(log::startScrubbing);
        for (int number : new int[] {30, 9, 50}) {
            rot(positions.get(number) + 40);
            fixture.on(() -> log.suspect(positions.get(number)));
        }
        fixture.world.runFor(Duration.ofMillis(100).toNanos());
        assertThat(log.corruptRanges())
                .extracting(corruptRange -> corruptRange.before().position())
                .containsExactly(positions.get(9), positions.get(30), positions.get(50));
        long before = fixture.world.events();
        fixture.world.runFor(Duration.ofMinutes(10).toNanos());
        assertThat(fixture.world.events() - before).isLessThan(50);
    }

    @Test
    void damage_that_was_not_repaired_is_found_by_the_next_start_and_left_in_its_place() throws IOException {
        rot(positions.get(3) + 40);
        scrub();
        assertThat(log.corruptRanges()).hasSize(1);
        fixture.kill();
        assertThatThrownBy(() -> fixture.open(SCRUBBED, DamagePolicy.REFUSE)).isInstanceOf(DamagedLogException.class);
        log = fixture.open(SCRUBBED, DamagePolicy.REPAIR);
        assertThat(log.damage()).isEmpty();
        assertThat(log.end()).isEqualTo(whole.length);
        var corruptRange = log.corruptRanges().getFirst();
        assertThat(corruptRange.before().position()).isEqualTo(positions.get(3));
        fixture.on(() ->
                assertThat(log.repair(corruptRange, original(corruptRange))).isTrue());
        fixture.settle();
        assertThat(log.corruptRanges()).isEmpty();
        fixture.kill();
        assertThat(LogFixture.bytes(fixture.open())).isEqualTo(whole);
    }

    @Test
    void startup_truncates_the_log_at_damage_that_cannot_be_repaired_in_place() throws IOException {
        fixture.on(log::close);
        fixture.kill();
        fixture.segments().truncate(Segment.name(LogFixture.SEGMENT_BYTES), 700);
        log = fixture.open(
                new StorageConfig(4096, 2048, 4096, 1024, Duration.ofMillis(100), true), DamagePolicy.REPAIR);
        assertThat(log.corruptRanges()).isEmpty();
        assertThat(log.damage()).isPresent();
    }

    @Test
    void a_crash_during_a_repair_leaves_the_range_repaired_or_still_known_as_corrupt() throws IOException {
        for (int call = 0; call < 6; call++) {
            var test = new ScrubTest();
            test.rot(test.positions.get(3) + 40);
            test.scrub();
            var corruptRange = test.log.corruptRanges().getFirst();
            test.fixture.root().faults().crashAtCall(call, test.fixture.node::cutPower);
            try {
                test.fixture.on(() -> test.log.repair(corruptRange, test.original(corruptRange)));
                test.fixture.settle();
            } catch (NodeDied died) {
                assertThat(test.fixture.node.isUp()).isFalse();
            }
            test.fixture.node.cutPower();
            test.fixture.root().faults().clear();
            test.fixture.node.start();
            var again = test.fixture.open(SCRUBBED, DamagePolicy.REPAIR);
            if (again.corruptRanges().isEmpty())
                assertThat(LogFixture.bytes(again)).isEqualTo(test.whole);
            else
                assertThat(again.corruptRanges())
                        .extracting(CorruptRange::before)
                        .containsExactly(corruptRange.before());
        }
    }

    @Test
    void an_fsync_that_fails_while_repairing_stops_the_log() throws IOException {
        rot(positions.get(3) + 40);
        scrub();
        var corruptRange = log.corruptRanges().getFirst();
        fixture.root().faults().failFsyncs(name -> name.contains("log"), 1);
        fixture.on(() -> log.repair(corruptRange, original(corruptRange)));
        fixture.settle();
        assertThat(fixture.failures).hasSize(1);
        assertThat(log.corruptRanges()).hasSize(1);
    }

    @Test
    void the_scrubber_pauses_while_an_fsync_is_stalled() throws IOException {
        fixture.on(log::startScrubbing);
        fixture.root()
                .faults()
                .stallUntil(fixture.world.nanos() + Duration.ofSeconds(20).toNanos());
        fixture.on(() -> {
            LogFixture.append(log, 1, "one more");
            log.persist();
        });
        fixture.world.runFor(Duration.ofSeconds(10).toNanos());
        assertThat(fixture.meter().count(StorageMetric.SCRUBBED_BYTES)).isZero();
        fixture.root().faults().clear();
        fixture.world.runFor(Duration.ofSeconds(20).toNanos());
        assertThat(fixture.meter().count(StorageMetric.SCRUB_PASSES)).isPositive();
    }

    @Test
    void the_scrubber_stays_within_its_rate_limit() throws IOException {
        fixture.on(log::close);
        fixture.kill();
        log = fixture.open(LogFixture.TINY.withScrub(new ScrubConfig(1 << 20, Duration.ZERO)), DamagePolicy.REFUSE);
        fixture.on(log::startScrubbing);
        fixture.world.runFor(Duration.ofSeconds(4).toNanos());
        // A step is the most that is read without a pause; here a segment is less.
        assertThat(fixture.meter().count(StorageMetric.SCRUBBED_BYTES))
                .isBetween(1L, (4L << 20) + Scrubber.STEP_BYTES.standard());
    }

    @Test
    void the_scrubber_waits_while_other_logs_of_the_node_use_the_rate_limit() throws IOException {
        var pace = new ScrubPace();
        log.shareScrubPace(pace);
        pace.pauseAfter(fixture.node.clock().nanos(), Duration.ofSeconds(5).toNanos());
        scrub();
        assertThat(fixture.meter().count(StorageMetric.SCRUB_PASSES)).isZero();
        pass();
        assertThat(fixture.meter().count(StorageMetric.SCRUB_PASSES)).isPositive();
    }

    @Test
    void logs_that_share_a_scrub_rate_take_turns_and_accumulate_no_credit() {
        var pace = new ScrubPace();
        assertThat(List.of(pace.pauseAfter(0, 10), pace.pauseAfter(0, 10), pace.pauseAfter(10, 10)))
                .containsExactly(10L, 20L, 20L);
        assertThat(pace.pauseAfter(1_000, 10)).isEqualTo(10);
    }

    @Test
    void a_truncation_forgets_the_corrupt_ranges_above_it() throws IOException {
        rot(positions.get(30) + 40);
        scrub();
        assertThat(log.corruptRanges()).hasSize(1);
        fixture.on(() -> log.truncateTo(positions.get(20)));
        assertThat(log.corruptRanges()).isEmpty();
        fixture.on(() -> LogFixture.append(log, 2, "after"));
        fixture.persist(log);
        pass();
        assertThat(log.corruptRanges()).isEmpty();
    }

    /// Damage at a segment's end shows its extent only with the next segment, and by then retention may have
    /// been there.
    @Test
    void damage_in_a_segment_that_retention_deletes_during_the_scrub_is_not_reported() throws IOException {
        rot(LogFixture.SEGMENT_BYTES - 1);
        fixture.on(log::startScrubbing);
        assertThat(fixture.world.runUntil(
                        () -> fixture.meter().count(StorageMetric.SCRUBBED_BYTES) > 0,
                        Duration.ofSeconds(3).toNanos()))
                .isTrue();
        fixture.on(() -> log.deleteBelow(LogFixture.SEGMENT_BYTES));
        pass();
        assertThat(log.startPosition()).isEqualTo(LogFixture.SEGMENT_BYTES);
        assertThat(log.corruptRanges()).isEmpty();
    }

    /// Found by the simulator: the others have deleted the first part of the range, and here the record that
    /// they begin with is part of it.
    @Test
    void a_corrupt_range_across_a_new_log_start_is_repaired_from_that_start() throws IOException {
        long start = LogFixture.SEGMENT_BYTES;
        var first = new LogPoint[1];
        fixture.on(() -> first[0] = log.pointAt(start));
        // The last record of the segment, the padding after it, and the first record of the next.
        long last = positions.get(positions.indexOf(start) - 1);
        for (long at = last + 40; at <= start + 40; at += 16) rot(at);
        scrub();
        assertThat(log.corruptRanges()).hasSize(1);
        assertThat(log.corruptRanges().getFirst().before().position()).isLessThan(start);
        assertThat(log.corruptRanges().getFirst().after().position()).isGreaterThan(start);

        fixture.on(() -> assertThat(log.beginAt(first[0])).isTrue());
        assertThat(log.startPoint()).isEqualTo(first[0]);
        pass();
        assertThat(log.corruptRanges()).hasSize(1);
        var corruptRange = log.corruptRanges().getFirst();
        assertThat(corruptRange.before()).isEqualTo(first[0]);
        fixture.on(() ->
                assertThat(log.repair(corruptRange, original(corruptRange))).isTrue());
        fixture.settle();
        pass();
        assertThat(log.corruptRanges()).isEmpty();
        fixture.powerCut();
        log = fixture.open();
        assertThat(log.startPoint()).isEqualTo(first[0]);
        assertThat(LogFixture.bytes(log)).isEqualTo(Arrays.copyOfRange(whole, (int) start, whole.length));
    }

    @Test
    void a_new_log_start_that_does_not_match_the_records_is_rejected() throws IOException {
        long start = LogFixture.SEGMENT_BYTES;
        fixture.on(() -> {
            var real = log.pointAt(start);
            assertThat(log.beginAt(new LogPoint(real.term(), start, real.chain() + 1)))
                    .isFalse();
            assertThat(log.beginAt(new LogPoint(real.term(), log.end() + start, 7)))
                    .isFalse();
            assertThat(log.startPosition()).isZero();
            assertThat(log.beginAt(real)).isTrue();
        });
        assertThat(log.startPosition()).isEqualTo(start);
    }

    @Test
    void scrub_settings_and_the_size_of_a_repairable_range_are_limited() {
        assertThatThrownBy(() -> new ScrubConfig(-1, Duration.ZERO)).hasMessageContaining("scrub-bytes-per-second");
        assertThatThrownBy(() -> new ScrubConfig(0, Duration.ofDays(366))).hasMessageContaining("scrub-every");
        var far = new LogPoint(1, CorruptRange.MAX_BYTES + 1, 0);
        assertThat(new CorruptRange(new LogPoint(1, 0, 0), far, "log/0", "").isRepairable())
                .isFalse();
        assertThat(new CorruptRange(new LogPoint(1, 1, 0), far, "log/0", "").isRepairable())
                .isTrue();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void known_ranges_cover_all_damaged_records_without_overlap_while_they_merge_and_are_repaired(int seed)
            throws IOException {
        var random = new Random(seed);
        var damaged = new TreeSet<Long>();
        scrub();
        for (int step = 0; step < 20 || !damaged.isEmpty(); step++) {
            var ranges = log.corruptRanges();
            if (ranges.isEmpty() || (step < 20 && random.nextInt(4) > 0)) {
                long position = positions.get(random.nextInt(15, 30));
                if (damaged.add(position)) rot(position + 33);
            } else {
                var range = ranges.get(random.nextInt(ranges.size()));
                fixture.on(() -> assertThat(log.repair(range, original(range))).isTrue());
                damaged.subSet(range.before().position(), range.after().position())
                        .clear();
            }
            pass();
            var covered = log.corruptRanges().stream()
                    .flatMap(range -> positions.stream()
                            .filter(at -> range.before().position() <= at
                                    && at < range.after().position()));
            assertThat(covered).as("step %d", step).containsExactlyElementsOf(damaged);
        }
        assertThat(LogFixture.bytes(log)).isEqualTo(whole);
    }
}
