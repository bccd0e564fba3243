// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.name;

import static io.trijet.protocol.name.QuotaKind.BYTES_IN;
import static io.trijet.protocol.name.QuotaKind.CONNECTIONS;
import static io.trijet.protocol.name.QuotaKind.MESSAGES_IN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class QuotaKindTest {
    @ParameterizedTest
    @CsvSource({
        "10MB/s, 10000000, 10MB/s",
        "16mib, 16777216, 16MiB/s",
        "1500KB/s, 1500000, 1500KB/s",
        "1.5 MB/s, 1500000, 1500KB/s",
        "10Mi/s, 10485760, 10MiB/s",
        "999, 999, 999B/s",
        "1B/s, 1, 1B/s",
        "1000GB/s, 1000000000000, 1000GB/s"
    })
    void rates_of_bytes_have_units(String text, long bytes, String shown) {
        assertThat(BYTES_IN.parse(text)).isEqualTo(bytes);
        assertThat(BYTES_IN.text(bytes)).isEqualTo(shown);
    }

    @ParameterizedTest
    @EnumSource
    void a_formatted_quota_parses_to_the_same_value(QuotaKind kind) {
        for (long value : new long[] {1, 1000, 123_456, 1 << 20, QuotaKind.UNLIMITED})
            assertThat(kind.parse(kind.text(value))).isEqualTo(value);
        assertThat(QuotaKind.ofKey(kind.key())).hasValue(kind);
    }

    @ParameterizedTest
    @CsvSource({"0", "-1", "1.5", "10/m", "10MB", "''", "many", "1000000000001", "9999999999999999"})
    void a_malformed_message_rate_is_rejected_with_an_example(String text) {
        assertThatThrownBy(() -> MESSAGES_IN.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "'")
                .hasMessageContaining("1000/s");
    }

    @ParameterizedTest
    @CsvSource({"1001GB", "10Mb/s/s", "10XB", "50Mb/s", "50Mbit/s", "50Mbps"})
    void other_rates_of_bytes_are_rejected(String text) {
        assertThatThrownBy(() -> BYTES_IN.parse(text)).hasMessageContaining("10MB/s");
    }

    @ParameterizedTest
    @CsvSource({"50/s", "50KB"})
    void a_connection_quota_is_a_plain_number(String text) {
        assertThat(CONNECTIONS.parse("50")).isEqualTo(50);
        assertThatThrownBy(() -> CONNECTIONS.parse(text)).hasMessageContaining("such as 50");
    }
}
