// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ObservedTimeTest {
    @Test
    void unobserved_time_does_not_age_messages() {
        var observed = ObservedTime.whole(1_000).resumedAt(5_000).until(5_010);
        assertThat(observed.ageMillis(900, 5_010)).isEqualTo(110);
        assertThat(observed.ageMillis(1_000, 5_010)).isEqualTo(10);
        assertThat(observed.ageMillis(3_000, 5_010))
                .as("dated by a wrong clock")
                .isEqualTo(10);
        assertThat(observed.ageMillis(5_004, 5_010)).isEqualTo(6);
        assertThat(observed.gapMillis()).isEqualTo(4_000);
        assertThat(observed.certainMillis()).isEqualTo(1_010);
        var again = observed.resumedAt(7_000).until(7_001);
        assertThat(again.ageMillis(900, 7_001)).isEqualTo(111);
        assertThat(again.ageMillis(5_004, 7_001)).isEqualTo(7);
    }

    @Test
    void setting_a_fast_clock_back_shrinks_the_unobserved_gap() {
        var ahead = ObservedTime.whole(1_000).resumedAt(90_000).until(90_100);
        var right = ahead.resumedAt(1_150).until(1_200);
        assertThat(right.gaps()).containsExactly(new ObservedTime.Gap(1_000, 1_150));
        assertThat(right.ageMillis(900, 1_200)).isEqualTo(150);
        assertThat(right.ageMillis(90_050, 1_200)).isNegative();
        assertThat(ahead.resumedAt(500).gaps()).isEmpty();
    }

    @Test
    void the_two_oldest_gaps_are_merged_at_the_gap_limit() {
        var observed = ObservedTime.whole(0);
        for (long run = 1; run <= ObservedTime.MAX_GAPS; run++)
            observed = observed.resumedAt(100 * run).until(100 * run + 90);
        assertThat(observed.gaps()).hasSize(ObservedTime.MAX_GAPS);
        assertThat(observed.gapMillis()).isEqualTo(100 + 10 * 63);
        observed = observed.resumedAt(6_500);
        assertThat(observed.gaps()).hasSize(ObservedTime.MAX_GAPS).startsWith(new ObservedTime.Gap(90, 200));
    }

    @Test
    void observed_time_survives_encoding() {
        var observed = ObservedTime.whole(1_000).resumedAt(5_000).until(5_010).resumedAt(6_000);
        var room = MemorySegment.ofArray(new byte[ObservedTime.MAX_BYTES]);
        assertThat(ObservedTime.decode(room.copyFrom(observed.encode()))).isEqualTo(observed);
    }

    @Test
    void clock_messages_survive_encoding_and_malformed_ones_are_rejected() {
        for (var message : List.of(
                new ClockMessage(true, -5, 0, OptionalLong.empty()),
                new ClockMessage(false, 7, 1_700_000_000_000L, OptionalLong.of(1_600_000_000_000L)))) {
            assertThat(ClockMessage.decode(message.encode())).hasValue(message);
            var longer = MemorySegment.ofArray(new byte[40]).copyFrom(message.encode());
            assertThat(ClockMessage.decode(longer)).as("of a later version").hasValue(message);
            assertThat(ClockMessage.decode(message.encode().asSlice(0, 24))).isEmpty();
        }
        assertThat(ClockMessage.decode(new ClockMessage(true, 0, -1, OptionalLong.empty()).encode()))
                .isEmpty();
        assertThat(ClockMessage.decode(new ClockMessage(true, 0, Long.MAX_VALUE, OptionalLong.empty()).encode()))
                .isEmpty();
        assertThat(ClockMessage.decode(MemorySegment.ofArray(new byte[25]))).isEmpty();
    }
}
