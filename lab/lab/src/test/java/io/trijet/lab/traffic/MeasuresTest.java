// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.tools.wire.AckStatus;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class MeasuresTest {
    private final SendMeter meter = new SendMeter();

    @Test
    void a_sample_reports_the_send_outcomes_and_resets_them() {
        meter.acknowledged("broker-a", TimeUnit.MILLISECONDS.toNanos(2), 1_000);
        meter.notAcknowledged(AckStatus.FAILED);
        meter.notAcknowledged(AckStatus.UNKNOWN);
        var look = meter.sample();
        assertThat(look.acknowledged()).isEqualTo(1);
        assertThat(look.failed()).isEqualTo(2);
        assertThat(look.p50Millis().orElseThrow()).isBetween(2.0, 2.2);
        assertThat(meter.sample()).isEqualTo(new SendMeter().sample());
        assertThat(meter.failedCount()).isEqualTo(1);
        assertThat(meter.unknownCount()).isEqualTo(1);
    }

    @Test
    void the_first_acknowledgement_after_an_outage_is_the_one_that_ends_a_pause() {
        for (long millis = 1_000; millis < 1_100; millis++) meter.acknowledged("broker-a", 1, millis);
        meter.acknowledged("broker-a", 1, 1_700);
        meter.acknowledged("broker-a", 1, 1_701);
        meter.acknowledged("broker-b", 1, 1_650);
        assertThat(meter.firstAcknowledgedAfter("broker-a", 1_600)).hasValue(100);
        assertThat(meter.firstAcknowledgedAfter("broker-a", 1_701)).isEmpty();
        assertThat(meter.firstAcknowledgedAfter("broker-c", 0)).isEmpty();
    }

    @Test
    void idle_time_does_not_count_as_waiting_for_an_acknowledgement() {
        meter.begun(Duration.ZERO, 1_000);
        meter.acknowledged("broker-a", 1, 1_010);
        meter.ended();
        meter.begun(Duration.ZERO, 13_000);
        meter.begun(Duration.ofMillis(10), 13_100);
        meter.acknowledged("broker-a", 1, 13_250);
        assertThat(meter.firstAcknowledgedAfter("broker-a", 1_500)).hasValue(250);
    }

    @Test
    void a_time_without_any_acknowledgement_is_an_outage_while_somebody_sends() {
        meter.acknowledged("broker-a", 1, 1_000);
        meter.sample();
        meter.begun(Duration.ofMillis(10), 90_000);
        meter.acknowledged("broker-a", 1, 90_000 + SendMeter.OUTAGE_MILLIS - 1);
        assertThat(meter.sample().outages()).isEmpty();
        meter.acknowledged("broker-b", 1, 91_200);
        assertThat(meter.sample().outages()).containsExactly(new SendMeter.Outage(91_200, 701));
        assertThat(meter.sample().outages()).isEmpty();
        meter.begun(Duration.ofSeconds(1), 100_000);
        meter.acknowledged("broker-a", 1, 101_010);
        assertThat(meter.sample().outages()).isEmpty();
    }

    @Test
    void a_bounded_number_of_pauses_is_remembered() {
        for (int i = 0; i <= SendMeter.PAUSES_KEPT; i++) meter.acknowledged("broker-a", 1, 1_000 + i * 100L);
        assertThat(meter.firstAcknowledgedAfter("broker-a", 0)).hasValue(1_100);
    }

    @Test
    void paced_sends_keep_their_interval_and_do_not_catch_up_on_missed_slots() {
        var steady = new Sender.Order(1, 100, 100, Duration.ZERO);
        long step = TimeUnit.MILLISECONDS.toNanos(10);
        assertThat(steady.nextNanos(0, 5)).isEqualTo(step);
        assertThat(steady.nextNanos(step, 5)).isEqualTo(2 * step);
        assertThat(steady.nextNanos(0, 50 * step)).isEqualTo(50 * step);
        assertThat(new Sender.Order(1, 100, 0, Duration.ZERO).nextNanos(3, 3)).isEqualTo(3);
    }
}
