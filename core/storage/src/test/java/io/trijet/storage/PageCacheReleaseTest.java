// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Seen by what the medium never got: the page cache hides it until the log lets go of the pages.
final class PageCacheReleaseTest {
    private static final long CACHE_BYTES = 2 * LogFixture.SEGMENT_BYTES;

    private final LogFixture fixture = new LogFixture(1);

    @Test
    void only_the_end_of_the_log_stays_in_the_page_cache() throws IOException {
        var log = fixture.format(LogFixture.TINY.withCache(CACHE_BYTES));
        fixture.root().faults().loseWrites(name -> name.endsWith(Segment.name(0)), 1);
        fixture.appendAll(log, 1, 0, 5);
        fixture.persist(log);
        int count = 5;
        while (log.persistedEnd() < CACHE_BYTES + LogFixture.SEGMENT_BYTES) {
            assertThat(LogFixture.texts(log)).isEqualTo(LogFixture.texts(0, count));
            fixture.appendAll(log, 1, count, ++count);
            fixture.persist(log);
        }
        assertThatThrownBy(() -> LogFixture.texts(log)).isInstanceOf(CorruptRecordException.class);
    }

    @Test
    void the_page_cache_is_still_released_after_a_truncation_or_a_reset() throws IOException {
        var log = fixture.format(LogFixture.TINY.withCache(CACHE_BYTES));
        fixture.appendAll(log, 1, 0, 100);
        fixture.persist(log);
        fixture.on(() -> log.truncateTo(0));
        fixture.settle();
        fixture.root().faults().loseWrites(name -> name.endsWith(Segment.name(0)), 1);
        fixture.appendAll(log, 2, 100, 200);
        fixture.persist(log);
        assertThatThrownBy(() -> LogFixture.texts(log)).isInstanceOf(CorruptRecordException.class);

        long far = 1000L * LogFixture.SEGMENT_BYTES;
        fixture.on(() -> log.resetTo(new LogPoint(2, far, 7)));
        fixture.root().faults().loseWrites(name -> name.endsWith(Segment.name(far)), 1);
        for (int i = 0; i < 100; i += 10) {
            fixture.appendAll(log, 3, i, i + 10);
            fixture.persist(log);
        }
        assertThatThrownBy(() -> LogFixture.texts(log)).isInstanceOf(CorruptRecordException.class);
    }
}
