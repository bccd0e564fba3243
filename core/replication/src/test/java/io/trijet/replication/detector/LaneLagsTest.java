// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.ReplicationMetric;
import io.trijet.world.RecordingMeter;
import org.junit.jupiter.api.Test;

class LaneLagsTest {
    @Test
    void an_idle_lane_does_not_hide_one_that_lags() {
        var meter = new RecordingMeter();
        var lags = new LaneLags(meter);

        lags.report("broker-a", 300);
        lags.report("broker-b", 2);
        assertThat(meter.gauge(ReplicationMetric.LANE_LAG)).isEqualTo(300);

        lags.report("broker-a", 0);
        assertThat(meter.gauge(ReplicationMetric.LANE_LAG)).isEqualTo(2);
    }
}
