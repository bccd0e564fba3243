// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// How much of a log with 200 segments a start reads.
final class StartupReadsTest {
    private static final long SEGMENT = LogFixture.SEGMENT_BYTES;

    private final LogFixture fixture = new LogFixture(1);
    private final CommitLog log = fixture.format();
    private final long last;

    StartupReadsTest() throws IOException {
        fixture.appendAll(log, 1, 0, 4_200);
        fixture.persist(log);
        last = log.segments().getLast().start();
    }

    private void rot(long segment) {
        fixture.segments().rot(Segment.name(segment), 35, 1);
    }

    private void restartCold() {
        fixture.root().pageCache().coldReadTakes(1_000_000);
        fixture.powerCut();
    }

    private void assertFewReads() {
        assertThat(fixture.root().pageCache().blockingCount()).isLessThan(40);
    }

    @Test
    void a_start_without_damage_opens_no_old_segment() throws IOException {
        restartCold();
        assertThat(fixture.open().segments()).hasSizeGreaterThan(200);
        assertFewReads();
    }

    @ParameterizedTest
    @EnumSource(DamagePolicy.class)
    void a_flipped_bit_in_the_last_segment_costs_few_reads(DamagePolicy policy) throws IOException {
        rot(last);
        restartCold();
        switch (policy) {
            case REFUSE -> assertThatThrownBy(fixture::open).hasMessageContaining(Segment.name(last));
            case REPAIR ->
                assertThat(fixture.open(LogFixture.TINY, policy).corruptRanges())
                        .hasSize(1);
            case CUT -> assertThat(fixture.open(LogFixture.TINY, policy).end()).isEqualTo(last);
        }
        assertFewReads();
    }

    @Test
    void every_known_range_is_found_again_without_reading_the_segments_between() throws IOException {
        var damaged = List.of(3 * SEGMENT, 100 * SEGMENT, 101 * SEGMENT);
        damaged.forEach(this::rot);
        fixture.on(() -> damaged.forEach(log::suspect));
        for (int start = 0; start < 2; start++) {
            restartCold();
            assertThat(fixture.open(LogFixture.TINY, DamagePolicy.REPAIR).corruptRanges())
                    .map(range -> range.before().position())
                    .isEqualTo(damaged);
            if (start == 0) assertFewReads();
        }
    }

    @Test
    void progress_is_logged_every_five_seconds() {
        var progress = new StartupProgress(fixture.node.clock(), "testing", 12, "seconds");
        var logged = new ArrayList<Integer>();
        for (int second = 1; second <= 12; second++) {
            fixture.settle();
            if (progress.advance(1)) logged.add(second);
        }
        assertThat(logged).containsExactly(5, 10);
    }
}
