// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RemotingLimitsTest {
    @ParameterizedTest
    @CsvSource({"4096, 1, 3584", "4096, 3, 3136", "4096, 18, 2048", "1024, 3, 512", "500, 3, 0", "65536, 18, 10000"})
    void further_shards_reserve_their_files_within_half_of_the_limit(
            long openFiles, int shardCount, long connectionCount) {
        assertThat(RemotingLimits.DEFAULT.connectionsWith(openFiles, shardCount))
                .isEqualTo(connectionCount);
    }
}
