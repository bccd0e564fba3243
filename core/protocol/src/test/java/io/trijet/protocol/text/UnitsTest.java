// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UnitsTest {
    @ParameterizedTest
    @CsvSource({
        "10GB, 10000000000",
        "10gb, 10000000000",
        "10Gi, 10737418240",
        "10G, 10737418240",
        "10 GiB, 10737418240",
        "1.5GiB, 1610612736",
        "2TB, 2000000000000",
        "7, 7"
    })
    void storage_and_traffic_have_the_same_sizes(String text, long bytes) {
        assertThat(Units.BYTES.parse(text)).isEqualTo(bytes);
        assertThat(Units.TRAFFIC.parse(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"50Mb", "1Gb", "50Mbit", "50mbps"})
    void bits_are_not_taken_for_bytes(String text) {
        assertThatThrownBy(() -> Units.TRAFFIC.parse(text)).hasMessageContaining("means bits");
    }

    @Test
    void storage_is_printed_in_powers_of_two_and_traffic_in_powers_of_ten() {
        assertThat(Units.BYTES.format(1_024_000)).isEqualTo("1000KiB");
        assertThat(Units.BYTES.format(1_000)).isEqualTo("1000");
        assertThat(Units.TRAFFIC.format(1_024_000)).isEqualTo("1024KB");
    }

    @Test
    void a_bare_number_counts_the_unit_of_its_option() {
        assertThat(Units.duration("5", ChronoUnit.SECONDS)).hasSeconds(5);
        assertThat(Units.duration("5", ChronoUnit.MILLIS)).hasMillis(5);
        assertThat(Units.duration("5s", ChronoUnit.MILLIS)).hasSeconds(5);
    }
}
