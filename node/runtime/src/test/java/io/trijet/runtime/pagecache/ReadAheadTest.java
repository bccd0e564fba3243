// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReadAheadTest {
    private static final int RECORD_BYTES = 32 << 10;
    private static final int PIECE_RECORDS = LoadQueue.PIECE_BYTES / RECORD_BYTES;
    private static final int RECORDS = 8000;

    private final ReadAhead ahead = new ReadAhead();
    private final BitSet cached = new BitSet();
    private int missCount;

    /// Reads `count` adjacent records of a file whose loads complete at once.
    private void read(int record, int count) {
        long position = (long) record * RECORD_BYTES;
        long bytes = (long) count * RECORD_BYTES;
        if (cached.nextClearBit(record) < record + count) {
            missCount++;
            cached.set(record, record + count);
            ahead.recordLoad(position, position + bytes);
        }
        long piece = ahead.recordRead(position, bytes);
        if (piece == ReadAhead.NONE) return;
        int first = (int) (piece / RECORD_BYTES);
        if (cached.nextClearBit(first) >= first + PIECE_RECORDS) ahead.stopAt(piece);
        cached.set(first, first + PIECE_RECORDS);
    }

    @Test
    void interleaved_queues_that_are_read_at_different_offsets_stop_missing() {
        for (int offset = 0; offset < RECORDS / 8; offset++)
            for (int queue = 0; queue < 8; queue++) read(8 * (offset + queue) + queue, 1);
        assertThat(missCount).isLessThan(RECORDS / 50);
    }

    @Test
    void distant_readers_of_one_file_each_get_a_stream() {
        for (int record = 0; record < RECORDS; record++)
            for (int reader = 0; reader < ReadAhead.MAX_STREAMS; reader++) read(2 * RECORDS * reader + record, 1);
        assertThat(missCount).isLessThan(RECORDS / 50);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "1, 8", "32, 100", "32, 1000"})
    void a_sparse_reader_loads_only_its_own_records(int count, int stride) {
        for (int record = 0; record < RECORDS; record += stride) read(record, count);
        assertThat(cached.cardinality()).isEqualTo(missCount * count);
    }

    @Test
    void a_reader_that_does_not_advance_loads_at_most_one_window() {
        for (int i = 0; i < RECORDS; i++) read(0, 1);
        assertThat((long) cached.cardinality() * RECORD_BYTES)
                .isLessThanOrEqualTo(ReadAhead.WINDOW_BYTES + LoadQueue.PIECE_BYTES);
    }

    @Test
    void a_stream_ends_at_the_cached_tail() {
        cached.set(RECORDS / 2, RECORDS);
        for (int record = 0; record < RECORDS; record++) read(record, 1);
        assertThat(cached.length()).isEqualTo(RECORDS);
    }
}
