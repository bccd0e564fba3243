// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.DiskPurpose;
import io.trijet.storage.Retention;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskKeysTest {
    private static Configuration values(Map<String, String> file) throws ConfigException {
        return Configuration.of("node.conf", file, Map.of(), Map.of());
    }

    private static Retention.Limits limits(Map<String, String> file) throws ConfigException {
        return ServerConfig.of(values(file), "c1").node().settings().retention();
    }

    @Test
    void the_defaults_are_those_of_the_policy() throws Exception {
        assertThat(limits(Map.of()).earlyPercent()).isEqualTo(Retention.Limits.DEFAULT.earlyPercent());
        assertThat(limits(Map.of()).rejectPercent()).isEqualTo(Retention.Limits.DEFAULT.rejectPercent());
        assertThat(values(Map.of()).get(DiskKeys.RESERVE)).isEqualTo(DiskPurpose.DEFAULT_RESERVE_BYTES);
    }

    @Test
    void the_keys_set_the_thresholds() throws Exception {
        var limits = limits(Map.of("disk-delete-percent", "70", "disk-reject-percent", "100"));
        assertThat(limits.earlyPercent()).isEqualTo(70);
        assertThat(limits.rejectPercent()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({
        "disk-delete-percent, 0.85, from 1 to 100",
        "disk-delete-percent, 0, from 1 to 100",
        "disk-reject-percent, 101, from 1 to 100",
        "disk-reject-percent, 84, disk-delete-percent (85)",
        "disk-reserve, 1023KiB, 1MiB to 1TiB",
        "disk-reserve, 2TiB, 1MiB to 1TiB"
    })
    void a_value_out_of_range_is_rejected(String key, String value, String advice) {
        assertThatThrownBy(() -> limits(Map.of(key, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(advice);
    }
}
