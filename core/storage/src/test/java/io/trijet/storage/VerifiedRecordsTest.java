// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Later reads of a large record verify only the parts that they need, and still return no corrupt byte.
final class VerifiedRecordsTest {
    private static final String TEXT =
            IntStream.range(0, 120_000).mapToObj(Integer::toString).collect(Collectors.joining());
    private static final int MIDDLE = 300_000;

    private final LogFixture fixture = new LogFixture(1);
    private CommitLog log;
    private long record;

    @BeforeEach
    void appendLargeRecord() throws IOException {
        log = fixture.format(StorageConfig.withSegments(4 << 20));
        fixture.on(() -> {
            LogFixture.append(log, 1, "first");
            record = LogFixture.append(log, 1, TEXT);
        });
        fixture.persist(log);
    }

    private String read(int from, int length) throws CorruptRecordException {
        try (var view = log.read(record, record + RecordLayout.HEADER_BYTES + from, length)) {
            return LogFixture.string(view.bytes());
        }
    }

    private void rot(int at) {
        fixture.segments().rot(Segment.name(0), record + RecordLayout.HEADER_BYTES + at, 0);
    }

    @Test
    void every_range_is_read_without_the_rest_of_the_record() throws IOException {
        assertThat(read(0, 1)).isEqualTo("0");
        rot(MIDDLE);
        var random = new Random(1);
        for (int i = 0; i < 200; i++) {
            int length = random.nextInt(20_000);
            int from = random.nextInt(MIDDLE - 30_000);
            assertThat(read(from, length)).isEqualTo(TEXT.substring(from, from + length));
            assertThat(read(TEXT.length() - length, length)).isEqualTo(TEXT.substring(TEXT.length() - length));
        }
    }

    @Test
    void a_byte_that_rots_after_the_first_read_is_not_returned() throws IOException {
        assertThat(read(MIDDLE, 10)).isEqualTo(TEXT.substring(MIDDLE, MIDDLE + 10));
        rot(MIDDLE);
        assertThatThrownBy(() -> read(MIDDLE, 10)).isInstanceOf(CorruptRecordException.class);
        assertThatThrownBy(() -> read(MIDDLE - 20_000, 20_001)).isInstanceOf(CorruptRecordException.class);
    }

    @Test
    void a_record_that_was_corrupt_at_the_first_read_is_not_remembered() {
        rot(MIDDLE);
        for (int i = 0; i < 2; i++)
            assertThatThrownBy(() -> read(MIDDLE, 10)).isInstanceOf(CorruptRecordException.class);
    }

    @Test
    void a_record_that_replaces_a_truncated_one_is_verified_whole() throws IOException {
        assertThat(read(100_000, 10)).hasSize(10);
        fixture.on(() -> {
            log.truncateTo(record);
            LogFixture.append(log, 2, TEXT);
        });
        fixture.persist(log);
        rot(MIDDLE);
        assertThatThrownBy(() -> read(100_000, 10)).isInstanceOf(CorruptRecordException.class);
    }
}
