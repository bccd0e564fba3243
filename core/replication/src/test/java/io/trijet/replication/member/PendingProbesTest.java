// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PendingProbesTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void only_the_last_256_nonces_have_a_send_time(int seed) {
        var random = new Random(seed);
        var probes = new PendingProbes();
        var sentNanos = new ArrayList<Long>();
        long first = seed == 1 ? Long.MAX_VALUE - 300 : random.nextLong();
        assertThat(probes.when(0)).isEmpty();
        for (int sent = 0; sent < 800; sent++) {
            sentNanos.add(random.nextLong());
            probes.sent(first + sent, sentNanos.getLast());
            int asked = sent - random.nextInt(-10, 300);
            boolean isKept = asked >= 0 && asked <= sent && sent - asked < 256;
            assertThat(probes.when(first + asked))
                    .isEqualTo(isKept ? OptionalLong.of(sentNanos.get(asked)) : OptionalLong.empty());
        }
    }
}
