// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.shard.BrokerMetric;
import io.trijet.storage.StorageMetric;
import io.trijet.world.RecordingMeter;
import org.junit.jupiter.api.Test;

class SummedGaugesTest {
    @Test
    void a_node_shows_the_sum_of_its_groups() {
        var meter = new RecordingMeter();
        var gauges = new SummedGauges(meter);

        gauges.set(BrokerMetric.PULLS_WAITING, 0, 5);
        gauges.set(BrokerMetric.PULLS_WAITING, 2, 7);
        gauges.set(BrokerMetric.PULLS_WAITING, 0, 1);

        assertThat(meter.gauge(BrokerMetric.PULLS_WAITING)).isEqualTo(8);
    }

    @Test
    void a_whole_log_does_not_hide_the_damage_of_another() {
        var meter = new RecordingMeter();
        var gauges = new SummedGauges(meter);

        gauges.of(0).set(StorageMetric.DAMAGED_RANGES, 2);
        gauges.of(1).set(StorageMetric.DAMAGED_RANGES, 0);
        gauges.of(1).add(StorageMetric.DAMAGE_REPAIRED, 1);

        assertThat(meter.gauge(StorageMetric.DAMAGED_RANGES)).isEqualTo(2);
        assertThat(meter.count(StorageMetric.DAMAGE_REPAIRED)).isEqualTo(1);
    }
}
