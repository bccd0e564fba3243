// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Metric;
import io.trijet.replication.ReplicationMetric;
import io.trijet.storage.StorageMetric;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MetricDefinitionsTest {
    @Test
    void every_metric_has_a_meaning_and_the_unit_that_its_name_states() {
        var metrics = Stream.<Metric[]>of(StorageMetric.values(), ReplicationMetric.values(), BrokerMetric.values())
                .flatMap(Arrays::stream)
                .toList();

        assertThat(metrics).allSatisfy(metric -> {
            assertThat(metric.meaning()).isNotBlank();
            if (metric.name().endsWith("_BYTES")) assertThat(metric.unit()).isEqualTo(Metric.Unit.BYTES);
            if (metric.name().endsWith("_NANOS")) assertThat(metric.unit()).isEqualTo(Metric.Unit.NANOS);
            if (metric.name().endsWith("_FAILED")) assertThat(metric.kind()).isEqualTo(Metric.Kind.COUNTER);
        });
    }
}
