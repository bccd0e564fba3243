// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.storage.Log.LogView;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Views of kept records hold little more heap than their size, by which responses are accounted.
final class OlderReadsTest {
    private static final String BATCH = "first second " + "x".repeat(1000);

    private final OlderReads reads = new OlderReads();

    @BeforeEach
    void keepOneBatch() throws IOException {
        var fixture = new LogFixture(1);
        var log = fixture.format();
        fixture.on(() -> LogFixture.append(log, 1, BATCH));
        fixture.persist(log);
        var record = MemorySegment.ofArray(LogFixture.bytes(log));
        reads.from(new OlderRecords() {
            @Override
            public boolean holds(long position) {
                return true;
            }

            @Override
            public MemorySegment record(long position) {
                return record;
            }
        });
    }

    @Test
    void a_message_of_a_batch_does_not_hold_the_whole_record() throws IOException {
        try (var view = reads.read(0, RecordLayout.HEADER_BYTES + 6, 6)) {
            assertThat(LogFixture.string(view.bytes())).isEqualTo("second");
            assertThat(heapBytes(view)).isEqualTo(6);
        }
    }

    @Test
    void a_whole_payload_is_not_copied() throws IOException {
        try (var view = reads.read(0, RecordLayout.HEADER_BYTES, BATCH.length())) {
            assertThat(LogFixture.string(view.bytes())).isEqualTo(BATCH);
            assertThat(heapBytes(view)).isEqualTo(RecordLayout.sizeOf(BATCH.length()));
        }
    }

    private static long heapBytes(LogView view) {
        return ((byte[]) view.bytes().heapBase().orElseThrow()).length;
    }
}
