// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Disk;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Faults of single segment files, outside the path of an append.
final class SegmentFaultsTest {
    private final LogFixture fixture = new LogFixture(1);

    private CommitLog filled() throws IOException {
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 60);
        fixture.persist(log);
        return log;
    }

    @Test
    void reading_a_record_that_retention_deleted_fails_but_does_not_count_as_damage() throws IOException {
        var log = filled();
        fixture.on(() -> {
            log.deleteBelow(LogFixture.SEGMENT_BYTES);
            assertThat(log.holds(0)).isFalse();
            assertThatThrownBy(() -> log.read(0, RecordLayout.HEADER_BYTES, 1).close())
                    .hasMessageContaining("the log begins after it");
            assertThat(log.damagedRanges()).isEmpty();
        });
    }

    @Test
    void a_failed_fsync_of_a_preallocated_segment_is_reported_although_it_has_no_data() throws IOException {
        var log = fixture.format();
        fixture.root().faults().failFsyncs(name -> name.endsWith(Segment.name(LogFixture.SEGMENT_BYTES)), 1);
        // The first segment becomes exactly full.
        for (int i = 0; i < 2; i++) {
            fixture.on(() ->
                    LogFixture.append(log, 1, "x".repeat(LogFixture.SEGMENT_BYTES / 2 - RecordLayout.HEADER_BYTES)));
            fixture.persist(log);
        }
        assertThat(log.end()).isEqualTo(LogFixture.SEGMENT_BYTES);
        assertThat(fixture.failures).hasSize(1);
    }

    @Test
    void a_failed_fsync_of_the_directory_during_preallocation_stops_the_log() throws IOException {
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 1);
        fixture.persist(log);
        fixture.root().faults().failFsyncs(name -> name.endsWith("log/"), 1);

        fixture.on(() -> {
            int room = (int) (LogFixture.SEGMENT_BYTES - log.end());
            int half = LogFixture.SEGMENT_BYTES / 2;
            assertThatThrownBy(() -> {
                        for (int bytes : new int[] {room - half, half})
                            LogFixture.append(log, 1, "x".repeat(bytes - RecordLayout.HEADER_BYTES));
                        log.persist();
                    })
                    .hasMessageContaining("Input/output error");
        });
        fixture.settle();

        assertThat(fixture.failures).hasSize(1);
    }

    @Test
    void the_fsync_of_a_segment_that_cannot_be_opened_fails() {
        var segment =
                new Segment(0, LogFixture.SEGMENT_BYTES, _ -> fixture.segments().open("missing"), 0);
        segment.fsync(100, fixture.lane(), Disk.Fsynced.then(() -> fixture.persisted.add(100L), fixture.failures::add));
        fixture.settle();
        assertThat(fixture.persisted).isEmpty();
        assertThat(fixture.failures).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void a_read_error_at_startup_that_does_not_recur_loses_nothing(int failedReads) throws IOException {
        var last = filled().lastPoint();
        fixture.kill();
        var youngest = Segment.name(last.position() / LogFixture.SEGMENT_BYTES * LogFixture.SEGMENT_BYTES);
        fixture.root().faults().failReads(name -> name.endsWith(youngest), failedReads);

        var log = fixture.open(LogFixture.TINY, DamagePolicy.REPAIR);
        assertThat(log.lastPoint()).isEqualTo(last);
        assertThat(LogFixture.texts(log)).isEqualTo(LogFixture.texts(0, 60));
    }

    @Test
    void a_log_of_one_segment_is_not_truncated_for_a_read_error_that_does_not_recur() throws IOException {
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 5);
        fixture.persist(log);
        fixture.kill();
        fixture.root().faults().failReads(name -> name.endsWith(Segment.name(0)), 2);

        assertThat(LogFixture.texts(fixture.open(LogFixture.TINY, DamagePolicy.REPAIR)))
                .isEqualTo(LogFixture.texts(0, 5));
    }
}
