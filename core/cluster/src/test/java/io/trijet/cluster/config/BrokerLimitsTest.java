// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class BrokerLimitsTest {
    /// Whoever applies the cluster's settings expects this exception; any other would end the node.
    @Test
    void a_time_too_long_to_count_in_nanoseconds_is_out_of_range() {
        assertThatThrownBy(() -> BrokerLimits.defaults().with(Limit.ARCHIVE_GRACE, Duration.ofDays(999_999)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("archive-grace");
    }
}
