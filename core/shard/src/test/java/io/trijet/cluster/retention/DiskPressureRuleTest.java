// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.retention.DiskPressureRule.Pressure;
import io.trijet.storage.Retention;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskPressureRuleTest {
    @ParameterizedTest
    @CsvSource({"85, 750, RELIEVABLE", "85, 751, BEYOND_HELP", "20, 176, RELIEVABLE", "20, 177, BEYOND_HELP"})
    void the_share_that_other_data_may_take_scales_with_the_threshold(
            int earlyPercent, int otherPermille, Pressure expected) {
        var limits = new Retention.Limits(Duration.ofDays(1), Long.MAX_VALUE, earlyPercent, 95);
        var disk = new DiskState(900, List.of(900 - otherPermille));
        assertThat(DiskPressureRule.pressure(limits, disk, 0)).isEqualTo(expected);
    }
}
