// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.storage.record.RecordLayout;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/// The size of the buffer that a record's unverified length field asks for.
final class MappedReadsTest {
    private static final StorageConfig CONFIG = StorageConfig.forServer();
    private static final int WANTED_BYTES = 4096;

    @Test
    void the_longest_padding_is_read_whole() {
        int length = CONFIG.maxRecordBytes() + RecordLayout.HEADER_BYTES - RecordLayout.ALIGNMENT;

        assertThat(bytesToRead(length)).isEqualTo(length);
    }

    @Test
    void a_flipped_bit_in_a_length_does_not_enlarge_the_read() {
        assertThat(bytesToRead(256 ^ (1 << 29))).isEqualTo(WANTED_BYTES);
    }

    private static long bytesToRead(int length) {
        var bytes = ByteBuffer.allocate(WANTED_BYTES).putInt(length).array();
        return MappedReads.wholeRecords(MemorySegment.ofArray(bytes), CONFIG.segmentBytes(), WANTED_BYTES);
    }
}
