// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class LoadHistoryTest {
    private static final Path FILE = Path.of("f");

    private final LoadHistory history = new LoadHistory();

    @Test
    void readers_that_miss_together_count_as_one_load() {
        for (int reader = 0; reader < 10; reader++) history.loaded(FILE, 0, 10, reader, 100 + reader);
        history.loaded(FILE, 0, 10, 200, 300);
        assertThat(history.isExempt(FILE, 0, 10, 400)).isFalse();
        history.loaded(FILE, 0, 10, 400, 500);
        assertThat(history.isExempt(FILE, 0, 10, 600)).isTrue();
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
