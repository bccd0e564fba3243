// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyHashTest {
    @ParameterizedTest
    @CsvSource({"0A1B2C3D, 6dd614ded7c9c395", "clé, 789a7abeafdc5ec0", "键😀, 5fcc57f9584e9c2b"})
    void strings_and_bytes_have_the_hashes_that_released_versions_stored(String key, String hex) {
        long stored = Long.parseUnsignedLong(hex, 16);
        var bytes = key.getBytes(StandardCharsets.UTF_8);
        assertThat(KeyHash.of("orders#" + key)).isEqualTo(stored);
        assertThat(KeyHash.finish(KeyHash.begin("orders", "#"), bytes, 0, bytes.length))
                .isEqualTo(stored);
    }
}
