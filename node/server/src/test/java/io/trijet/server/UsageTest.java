// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UsageTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "cert nosuch --help",
                "backup unused --url mq1",
                "backup unused --patience soon",
                "backup unused --cluster staging"
            })
    void a_wrong_name_address_or_time_is_a_usage_error(String line) {
        assertThat(Main.run(line.split(" ", -1))).isEqualTo(2);
    }
}
