// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.Retention.Fullness;
import io.trijet.storage.Retention.Limits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RetentionTest {
    private static final Limits LIMITS = new Limits(Duration.ofSeconds(1), 350, 85, 95);
    private static final long ALL = Long.MAX_VALUE;

    /// Segments of 100 bytes, sealed at 100, 200, 300 ms; the last is being written.
    private static List<SegmentInfo> segments(long nowMillis) {
        return List.of(
                new SegmentInfo(0, 100, nowMillis - 100),
                new SegmentInfo(100, 200, nowMillis - 200),
                new SegmentInfo(200, 300, nowMillis - 300),
                new SegmentInfo(300, 340, SegmentInfo.OPEN));
    }

    private static long below(long nowMillis, boolean deletesEarly, long needed) {
        return Retention.deleteBelow(LIMITS, segments(nowMillis), deletesEarly, needed);
    }

    @Test
    void a_segment_is_deleted_once_its_newest_record_has_expired() {
        assertThat(below(1100, false, ALL)).isZero();
        assertThat(below(1101, false, ALL)).isEqualTo(100);
        assertThat(below(1300, false, ALL)).isEqualTo(200);
        assertThat(below(1301, false, ALL)).isEqualTo(300);
    }

    @Test
    void the_segment_being_written_stays_whatever_its_age() {
        assertThat(below(Long.MAX_VALUE / 2, true, ALL)).isEqualTo(300);
    }

    @Test
    void retention_deletes_segments_only_above_the_size_limit() {
        var small = new Limits(Duration.ofDays(1), 240, 85, 95);
        assertThat(Retention.deleteBelow(small, segments(300), false, ALL)).isEqualTo(100);
        var exact = new Limits(Duration.ofDays(1), 340, 85, 95);
        assertThat(Retention.deleteBelow(exact, segments(300), false, ALL)).isZero();
    }

    @Test
    void retention_never_deletes_a_segment_that_is_still_needed() {
        for (boolean deletesEarly : List.of(false, true)) {
            assertThat(below(5000, deletesEarly, 0)).isZero();
            assertThat(below(5000, deletesEarly, 99)).isZero();
            assertThat(below(5000, deletesEarly, 100)).isEqualTo(100);
            assertThat(below(5000, deletesEarly, 299)).isEqualTo(200);
        }
    }

    @Test
    void early_deletion_removes_one_segment_at_a_time() {
        assertThat(below(300, false, ALL)).isZero();
        assertThat(below(300, true, ALL)).isEqualTo(100);
    }

    @Test
    void a_log_without_segments_has_nothing_to_delete() {
        assertThat(Retention.deleteBelow(LIMITS, List.of(), true, ALL)).isZero();
    }

    @Test
    void two_watermarks_divide_disk_usage_into_roomy_tight_and_full() {
        assertThat(Retention.fullness(LIMITS, 1000, 151)).isEqualTo(Fullness.ROOMY);
        assertThat(Retention.fullness(LIMITS, 1000, 150)).isEqualTo(Fullness.TIGHT);
        assertThat(Retention.fullness(LIMITS, 1000, 51)).isEqualTo(Fullness.TIGHT);
        assertThat(Retention.fullness(LIMITS, 1000, 50)).isEqualTo(Fullness.FULL);
        assertThat(Retention.fullness(LIMITS, 1000, 0)).isEqualTo(Fullness.FULL);
        assertThat(Retention.fullness(LIMITS, 0, 0)).isEqualTo(Fullness.FULL);
    }

    @Test
    void invalid_retention_limits_are_rejected() {
        assertThatThrownBy(() -> new Limits(Duration.ZERO, 1, 85, 95)).hasMessageContaining("retention must");
        assertThatThrownBy(() -> new Limits(Duration.ofDays(1), 0, 85, 95)).hasMessageContaining("retention-size");
        assertThatThrownBy(() -> new Limits(Duration.ofDays(1), 1, 0, 95)).hasMessageContaining("disk-delete-percent");
        assertThatThrownBy(() -> new Limits(Duration.ofDays(1), 1, 85, 84)).hasMessageContaining("disk-reject-percent");
        assertThatThrownBy(() -> new Limits(Duration.ofDays(1), 1, 85, 101))
                .hasMessageContaining("disk-reject-percent");
        assertThat(new Limits(Duration.ofDays(1), 1, 100, 100).rejectPercent()).isEqualTo(100);
    }

    @Test
    void a_segment_expires_once_any_later_segment_has_expired() {
        var wrong = List.of(
                new SegmentInfo(0, 100, 0),
                new SegmentInfo(100, 200, 1001),
                new SegmentInfo(200, 300, SegmentInfo.OPEN));
        assertThat(Retention.deleteBelow(LIMITS, wrong, false, ALL)).isEqualTo(200);
        assertThat(Retention.deleteBelow(LIMITS, wrong, false, 100)).isEqualTo(100);
    }
}
