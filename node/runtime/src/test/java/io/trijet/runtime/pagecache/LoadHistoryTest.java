// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class LoadHistoryTest {
    private static final Path FILE = Path.of("f");

    private final LoadHistory history = new LoadHistory();

    @Test
    void a_load_is_repeated_only_at_the_same_position_of_the_same_file() {
        assertThat(history.recordLoad(FILE, 0)).isFalse();
        assertThat(history.recordLoad(FILE, 1)).isFalse();
        assertThat(history.recordLoad(Path.of("g"), 0)).isFalse();
        assertThat(history.recordLoad(FILE, 0)).isTrue();
    }

    @Test
    void an_exemption_keeps_earlier_ranges_until_it_expires() {
        history.exempt(FILE, 10, 20, 0);
        history.exempt(FILE, 30, 40, 1);
        assertThat(history.isExempt(FILE, 0, 10, 1)).isFalse();
        assertThat(history.isExempt(FILE, 0, 11, LoadHistory.EXPIRY_NANOS)).isTrue();
        assertThat(history.isExempt(FILE, 0, 40, LoadHistory.EXPIRY_NANOS + 1)).isFalse();
    }

    @Test
    void the_oldest_entry_is_forgotten_above_the_limit() {
        history.lookedUp(FILE, 0);
        for (int other = 1; other < LoadHistory.MAX_ENTRIES; other++) history.lookedUp(Path.of("f" + other), 0);
        assertThat(history.wasLookedUp(FILE, 0)).isTrue();
        history.lookedUp(Path.of("last"), 0);
        assertThat(history.wasLookedUp(FILE, 0)).isFalse();
    }
}
