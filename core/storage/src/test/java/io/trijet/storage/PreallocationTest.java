// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.DiskPurpose;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// When the log writes zeros ahead of its end, and how many.
final class PreallocationTest {
    private final LogFixture fixture = new LogFixture(1);

    @Test
    void small_fsyncs_after_a_burst_regain_the_distance_gradually() throws IOException {
        var log = fixture.format(StorageConfig.withSegments(4 << 20));
        fsyncRepeatedly(log, 256);
        long free = fixture.root().usableBytes();

        for (int i = 0; i < 4; i++) fsyncRepeatedly(log, 1);
        assertThat(free - fixture.root().usableBytes()).isBetween(256L << 10, 512L << 10);

        for (int i = 0; i < 16; i++) fsyncRepeatedly(log, 4);
        assertThat(free - fixture.root().usableBytes()).isBetween(2L << 20, 3L << 20);
    }

    /// Seen from what a full disk still takes.
    @Test
    void nothing_is_filled_ahead_while_fsyncs_are_large_and_again_when_they_are_small() throws IOException {
        var log = fixture.format();
        fixture.on(() -> LogFixture.append(log, 1, "small"));
        fixture.persist(log);
        assertThat(isFilledAhead(log)).isTrue();
        fsyncRepeatedly(log, 12);
        assertThat(isFilledAhead(log)).isTrue();
        fsyncRepeatedly(log, 20);
        assertThat(isFilledAhead(log)).isFalse();
        fsyncRepeatedly(log, 12);
        assertThat(isFilledAhead(log)).isFalse();
        fsyncRepeatedly(log, 1);
        assertThat(isFilledAhead(log)).isTrue();
    }

    private void fsyncRepeatedly(CommitLog log, int kibibytes) throws IOException {
        for (int round = 0; round < 16; round++) {
            fixture.on(() -> {
                for (int i = 0; i < kibibytes; i++) log.append(RecordKind.MESSAGES, 1, 1024 - 32, (_, _) -> {});
            });
            fixture.persist(log);
        }
    }

    @Test
    void a_few_small_fsyncs_between_large_ones_fill_nothing_ahead() throws IOException {
        var log = fixture.format();
        for (int kibibytes : new int[] {256, 256, 1, 1}) {
            fixture.on(() -> {
                for (int i = 0; i < kibibytes; i++) log.append(RecordKind.MESSAGES, 1, 1024 - 32, (_, _) -> {});
            });
            fixture.persist(log);
        }
        assertThat(isFilledAhead(log)).isFalse();
    }

    private boolean isFilledAhead(CommitLog log) throws IOException {
        fixture.root().limitFreeSpace(0);
        boolean[] has = new boolean[1];
        fixture.on(() -> has[0] = log.hasRoom(DiskPurpose.LOG, 512));
        fixture.root().restoreFreeSpace();
        return has[0];
    }
}
