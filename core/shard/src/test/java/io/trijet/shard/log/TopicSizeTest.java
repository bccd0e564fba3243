// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TopicSizeTest {
    private static final long MAX = 1 << 20;

    private final TopicSize size = new TopicSize(MAX);

    @Test
    void a_topic_within_its_size_limit_keeps_its_start() {
        for (int i = 0; i < 1024; i++) size.add(i * 5000L, 1024);
        assertThat(size.start()).isEmpty();
    }

    @Test
    void the_oldest_messages_expire_and_the_rest_nearly_fills_the_limit() {
        for (int i = 0; i < 100_000; i++) {
            size.add(i * 5000L, 1000);
            if (size.start().isEmpty()) continue;
            long stay = i + 1 - size.start().getAsLong() / 5000;
            assertThat(stay * 1000).isBetween(MAX - MAX / 100, MAX);
        }
        assertThat(size.start()).isPresent();
    }

    @Test
    void records_expire_as_a_whole_and_the_newest_always_stays() {
        for (int i = 0; i < 10; i++) {
            for (int message = 0; message < 3; message++) size.add(i * 10_000_000L, (int) MAX);
            if (i > 0) assertThat(size.start()).hasValue(i * 10_000_000L);
        }
    }

    @Test
    void messages_removed_for_another_reason_no_longer_count_towards_the_limit() {
        for (int i = 0; i < 1000; i++) size.add(i, 1024);
        size.removeBelow(500);
        for (int i = 1000; i < 1500; i++) size.add(i, 1024);
        assertThat(size.start()).isEmpty();
        for (int i = 1500; i < 1600; i++) size.add(i, 1024);
        assertThat(size.start()).isPresent();
    }

    /// Each record has two messages, and its index in `recordBytes` is its position.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_kept_size_is_within_one_chunk_of_the_limit(int seed) {
        var random = new Random(seed);
        int maxBytes = 5_000 * seed;
        var limited = new TopicSize(maxBytes);
        var recordBytes = random.ints(1_200, 2, 100).toArray();
        for (int record = 0; record < recordBytes.length; record++) {
            limited.add(record, 1);
            limited.add(record, recordBytes[record] - 1);
            int keptBytes = Arrays.stream(recordBytes, (int) limited.start().orElse(0), record + 1)
                    .sum();
            assertThat(keptBytes).isBetween(limited.start().isEmpty() ? 0 : maxBytes - maxBytes / 256 - 100, maxBytes);
        }
    }
}
