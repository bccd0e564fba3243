// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

/// Limit for the open files of a long log.
final class SegmentsTest {
    private static final int BYTES = 4096;

    @Test
    void a_full_file_is_closed_when_many_others_were_read_and_one_that_is_written_stays_open() throws IOException {
        var segments = new Segments(new SimulatedDisk(new World(1)), BYTES, Tuning.STANDARD);
        for (int i = 0; i < 3 * Segments.MAX_OPEN.standard(); i++) segments.create((long) i * BYTES);
        for (var segment : segments.list()) if (segment.start() != BYTES) segment.fsynced(segment.end());
        var full = segments.list().get(0);
        var written = segments.list().get(1);
        var fullFile = full.hold();
        var writtenFile = written.hold();
        fullFile.release();
        writtenFile.release();

        for (var segment : segments.list()) segment.read(segment.start(), MemorySegment.ofArray(new byte[8]));

        assertThat(written.hold()).isSameAs(writtenFile);
        assertThat(full.hold()).isNotSameAs(fullFile);
        full.read(0, MemorySegment.ofArray(new byte[8]));
    }
}
