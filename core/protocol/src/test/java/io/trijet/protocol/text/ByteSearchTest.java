// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

final class ByteSearchTest {
    @Test
    void the_byte_search_matches_a_plain_loop() {
        var random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            var bytes = new byte[1 + random.nextInt(60)];
            random.nextBytes(bytes);
            byte one = bytes[random.nextInt(bytes.length)];
            byte other = (byte) (bytes[random.nextInt(bytes.length)] ^ random.nextInt(2));
            int from = random.nextInt(bytes.length + 1);
            int to = random.nextInt(from, bytes.length + 1);
            int expected = from;
            while (expected < to && bytes[expected] != one && bytes[expected] != other) expected++;

            assertThat(ByteSearch.indexOfEither(bytes, from, to, one, other)).isEqualTo(expected);
        }
    }
}
