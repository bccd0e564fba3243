// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.ReadPriority;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A long log that is not in the page cache. The simulated disk fails each task that waits for it.
final class ColdLogTest {
    private static final int MESSAGES = 1_000;
    private static final long SEGMENT = LogFixture.SEGMENT_BYTES;

    private final LogFixture fixture = new LogFixture(1);
    private final CommitLog log = fixture.format(LogFixture.TINY.withDiverged(new DivergedLimits(1 << 30, 1)));
    private final LogPoint origin = log.startPoint();
    private final byte[] whole;

    ColdLogTest() throws IOException {
        fixture.appendAll(log, 1, 0, MESSAGES);
        fixture.persist(log);
        whole = LogFixture.bytes(log);
        fixture.root().pageCache().coldReadTakes(1_000_000);
        fixture.root().pageCache().evictAll();
    }

    private long blockingCount() {
        return fixture.root().pageCache().blockingCount();
    }

    @Test
    void the_first_message_of_a_large_batch_needs_few_loads() throws IOException {
        int batchBytes = 4 << 20;
        var large = new LogFixture(1);
        var batches = large.format(StorageConfig.withSegments(2L * batchBytes));
        large.on(() -> LogFixture.append(batches, 1, "x".repeat(batchBytes)));
        large.persist(batches);
        var cache = large.root().pageCache();
        cache.coldReadTakes(1_000_000);
        cache.evictAll();

        String message = "";
        while (message.isEmpty()) {
            try (var view = CachedReads.attempt(() -> batches.read(0, RecordLayout.HEADER_BYTES, 3))) {
                message = LogFixture.string(view.bytes());
            } catch (ColdReadException cold) {
                cold.load(large.lane(), ReadPriority.CLIENT, () -> {});
                large.settle();
            }
        }
        assertThat(message).isEqualTo("xxx");
        assertThat(cache.bytesRead()).isLessThan(2L * batchBytes);
        assertThat(cache.loadCount()).isLessThanOrEqualTo(3);
    }

    @Test
    void a_background_deletion_is_in_progress_until_its_disk_space_is_free() throws IOException {
        long free = fixture.root().usableBytes();
        fixture.on(() -> log.deleteBelow(40 * SEGMENT));
        assertThat(log.startPosition()).isEqualTo(40 * SEGMENT);
        assertThat(log.deletingBytes()).isBetween(40 * SEGMENT, 41 * SEGMENT);

        assertThat(fixture.world.runUntil(() -> !log.isDeleting(), 1_000_000_000))
                .isTrue();
        assertThat(fixture.root().usableBytes() - free).isGreaterThanOrEqualTo(40 * SEGMENT);
        assertThat(blockingCount()).as("reads of the new first record").isLessThanOrEqualTo(2);
    }

    @Test
    void a_deletion_that_fails_in_the_background_stops_the_log() throws IOException {
        fixture.root().faults().failWrites(name -> name.contains("deleted-"), 1);
        fixture.on(() -> log.deleteBelow(SEGMENT));
        fixture.settle();
        assertThat(fixture.failures).hasSize(1);
    }

    @Test
    void a_corrupt_record_whose_point_is_requested_is_scrubbed_at_once() throws IOException {
        fixture.on(log::startScrubbing);
        fixture.segments().rot(Segment.name(SEGMENT), RecordLayout.HEADER_BYTES, 1);
        assertThatThrownBy(() -> log.pointAt(SEGMENT)).isInstanceOf(CorruptRecordException.class);
        fixture.world.runFor(1_000_000_000);
        assertThat(log.corruptRanges()).hasSize(1);
    }

    @Test
    void a_missing_file_does_not_stop_a_deletion() throws IOException {
        fixture.segments().delete(Segment.name(0));
        fixture.on(() -> log.deleteBelow(2 * SEGMENT));
        fixture.settle();
        assertThat(fixture.failures).isEmpty();
        assertThat(fixture.segments().names().getFirst()).isEqualTo(Segment.name(2 * SEGMENT));
    }

    @Test
    void a_reset_deletes_the_old_log_in_the_background() throws IOException {
        fixture.on(() -> log.resetTo(origin));
        assertThat(log.isResetting()).isTrue();
        fixture.settle();
        assertThat(log.isResetting()).isFalse();
        assertThat(fixture.segments().names()).isEmpty();
        assertThat(blockingCount()).isZero();
    }

    @Test
    void a_reset_whose_intent_fills_the_disk_waits_only_for_the_space_that_it_needs() throws IOException {
        fixture.root().limitFreeSpace(512);
        fixture.on(() -> log.resetTo(origin));
        assertThat(log.isResetting()).isTrue();
        fixture.settle();
        assertThat(fixture.failures).isEmpty();
        assertThat(log.isResetting()).isFalse();
        assertThat(fixture.segments().names()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2, 7, 30})
    void a_power_failure_during_a_reset_brings_no_record_back(long millis) throws IOException {
        fixture.on(() -> log.resetTo(origin));
        fixture.world.runFor(millis * 1_000_000);
        fixture.powerCut();
        assertThat(fixture.open().end()).isZero();
        assertThat(fixture.segments().names()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 7})
    void pending_deletions_spare_new_segments_with_the_same_names(long millis) throws IOException {
        fixture.on(() -> log.deleteBelow(20 * SEGMENT));
        fixture.on(() -> log.resetTo(origin));
        fixture.world.runFor(millis * 1_000_000);
        fixture.appendAll(log, 2, 5, 500);
        fixture.persist(log);
        fixture.powerCut();
        assertThat(LogFixture.texts(fixture.open())).isEqualTo(LogFixture.texts(5, 500));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 20 * SEGMENT + 40})
    void a_log_that_was_closed_during_a_reset_is_inspected_as_empty(long position) throws IOException {
        var start = position == 0 ? origin : new LogPoint(2, position, 7);
        fixture.on(() -> {
            log.resetTo(start);
            log.close();
        });
        var report = LogInspection.verify(fixture.shard(), SEGMENT);
        assertThat(report.damage()).isEmpty();
        assertThat(report.end()).isEqualTo(start);
    }

    private void prepare(long position) throws IOException {
        var isReady = new boolean[1];
        while (!isReady[0]) {
            var isDue = new boolean[1];
            fixture.on(() -> isReady[0] = log.prepareTruncation(position, () -> isDue[0] = true));
            assertThat(fixture.world.runUntil(() -> isReady[0] || isDue[0], 1_000_000_000))
                    .isTrue();
        }
    }

    private byte[] onlySavedTail() throws IOException {
        fixture.settle();
        assertThat(fixture.shard().directory(DivergedTails.DIRECTORY).names()).hasSize(1);
        var tail = DivergedTails.list(fixture.shard()).getFirst();
        return DivergedTails.content(fixture.shard(), tail).toArray(ValueLayout.JAVA_BYTE);
    }

    @Test
    void a_prepared_truncation_saves_its_tail_and_deletes_older_ones_without_waiting() throws IOException {
        prepare(30 * SEGMENT);
        assertThat(log.unsavedTailBytes(30 * SEGMENT)).isZero();
        fixture.on(() -> log.truncateTo(30 * SEGMENT));
        fixture.root().pageCache().evictAll();
        prepare(0);
        fixture.on(() -> log.truncateTo(0));

        assertThat(onlySavedTail()).isEqualTo(Arrays.copyOf(whole, (int) (30 * SEGMENT)));
        assertThat(blockingCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_truncation_repeats_the_fsyncs_in_flight_of_earlier_segments(boolean isAtSegmentStart) throws IOException {
        fixture.appendAll(log, 1, 0, 50);
        long position = isAtSegmentStart ? log.end() - log.end() % SEGMENT : log.end();
        fixture.appendAll(log, 1, 0, 1);
        fixture.on(() -> {
            log.persist();
            log.truncateTo(position);
        });
        fixture.settle();
        assertThat(log.persistedEnd()).isEqualTo(position);
    }

    @Test
    void a_truncation_becomes_durable_whichever_fsyncs_have_completed() throws IOException {
        for (int micros = 0; micros < 500; micros += 25) {
            long position = log.end() - log.end() % SEGMENT + SEGMENT;
            fixture.appendAll(log, 1, 0, 50);
            fixture.on(log::persist);
            fixture.world.runFor(micros * 1_000L);
            fixture.on(() -> log.truncateTo(position));
            fixture.settle();
            assertThat(log.persistedEnd()).isEqualTo(position);
        }
    }

    @Test
    void an_append_discards_the_prepared_copy() throws IOException {
        prepare(0);
        fixture.appendAll(log, 1, 0, 1);
        fixture.persist(log);
        var longer = LogFixture.bytes(log);
        fixture.on(() -> log.truncateTo(0));
        assertThat(onlySavedTail()).isEqualTo(longer);
    }

    @Test
    void a_copy_of_a_tail_that_was_not_truncated_is_never_listed() throws IOException {
        prepare(0);
        assertThat(DivergedTails.list(fixture.shard())).isEmpty();
        fixture.kill();
        assertThat(LogFixture.bytes(fixture.open())).isEqualTo(whole);
        assertThat(fixture.shard().directory(DivergedTails.DIRECTORY).names()).isEmpty();
    }

    @Test
    void a_failed_fsync_of_the_copy_stops_the_log() throws IOException {
        LogFixture.bytes(log);
        fixture.root().faults().failFsyncs(name -> name.contains(DivergedTails.TEMPORARY), 1);
        fixture.on(() -> log.prepareTruncation(0, fixture.persisted::clear));
        fixture.settle();
        assertThat(fixture.failures).hasSize(1);
        assertThat(fixture.persisted).as("the next step did not run").isNotEmpty();
    }

    @Test
    void damage_is_found_and_its_repair_read_back_without_waiting() throws IOException {
        fixture.segments().rot(Segment.name(9 * SEGMENT), 35, 1);
        fixture.on(log::startScrubbing);
        fixture.world.runFor(2 * Scrubber.INITIAL_DELAY_NANOS);
        assertThat(log.scrubPasses()).isEqualTo(1);
        var range = log.corruptRanges().getFirst();

        fixture.on(() -> log.repair(range, MemorySegment.ofArray(whole).asSlice(9 * SEGMENT, range.bytes())));
        long loads = fixture.root().pageCache().loadCount();
        fixture.world.runUntil(
                () -> {
                    fixture.root().pageCache().evictAll();
                    return fixture.root().pageCache().loadCount() > loads;
                },
                1_000_000_000);
        fixture.settle();
        assertThat(log.corruptRanges()).isEmpty();
    }
}
