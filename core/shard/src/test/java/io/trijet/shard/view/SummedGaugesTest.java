// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.environment.Metric;
import io.trijet.storage.StorageMetric;
import io.trijet.world.RecordingMeter;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

class SummedGaugesTest {
    @Test
    void a_node_gauge_is_the_sum_over_its_shards() {
        var meter = new RecordingMeter();
        var gauges = new SummedGauges(meter);

        gauges.set(BrokerMetric.PULLS_WAITING, 0, 5);
        gauges.set(BrokerMetric.PULLS_WAITING, 2, 7);
        gauges.set(BrokerMetric.PULLS_WAITING, 0, 1);

        assertThat(meter.gauge(BrokerMetric.PULLS_WAITING)).isEqualTo(8);
    }

    @Test
    void a_concurrent_update_does_not_leave_a_stale_sum() {
        var shown = new RecordingMeter();
        var inBetween = new ArrayDeque<Runnable>();
        var gauges = new SummedGauges(new Meter() {
            @Override
            public void add(Metric metric, long amount) {}

            @Override
            public void set(Metric metric, long value) {
                if (!inBetween.isEmpty()) inBetween.remove().run();
                shown.set(metric, value);
            }

            @Override
            public void observe(Metric metric, long value) {}
        });
        inBetween.add(() -> gauges.set(StorageMetric.DAMAGED_RANGES, 1, 3));

        gauges.set(StorageMetric.DAMAGED_RANGES, 0, 0);

        assertThat(shown.gauge(StorageMetric.DAMAGED_RANGES)).isEqualTo(3);
    }

    @Test
    void an_intact_shard_does_not_reset_the_damage_gauge_of_another() {
        var meter = new RecordingMeter();
        var gauges = new SummedGauges(meter);

        gauges.of(0).set(StorageMetric.DAMAGED_RANGES, 2);
        gauges.of(1).set(StorageMetric.DAMAGED_RANGES, 0);
        gauges.of(1).add(StorageMetric.DAMAGE_REPAIRED, 1);

        assertThat(meter.gauge(StorageMetric.DAMAGED_RANGES)).isEqualTo(2);
        assertThat(meter.count(StorageMetric.DAMAGE_REPAIRED)).isEqualTo(1);
    }
}
