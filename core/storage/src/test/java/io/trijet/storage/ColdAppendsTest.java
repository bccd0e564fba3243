// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Appends to preallocated space that has left the page cache.
final class ColdAppendsTest {
    private final LogFixture fixture = new LogFixture(1);
    private final CommitLog log =
            fixture.format(new StorageConfig(1 << 20, 1 << 16, 1 << 16, 1 << 18, Duration.ZERO, false));

    ColdAppendsTest() throws IOException {}

    private void appendUntil(long position) throws IOException {
        while (log.end() < position) {
            fixture.appendAll(log, 1, 0, 1);
            fixture.persist(log);
        }
    }

    @Test
    void the_kernel_reads_only_the_page_in_which_the_log_ended() throws IOException {
        var cache = fixture.root().pageCache();
        appendUntil(1);
        cache.evictAll();
        appendUntil(SectorSalvage.pageEnd(1));
        long inFirstPage = cache.coldWriteCount();
        appendUntil(16 << 10);
        assertThat(cache.coldWriteCount()).isPositive().isEqualTo(inFirstPage);
    }
}
