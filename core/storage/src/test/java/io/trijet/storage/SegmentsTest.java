// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Limit for the open files of a long log.
final class SegmentsTest {
    private static final int BYTES = 4096;

    private final LogFixture fixture = new LogFixture(1);

    private Segments segments(Tuning tuning) {
        var deletions = new SegmentDeletions(fixture.context(), fixture.segments(), fixture.failures::add);
        return new Segments(fixture.segments(), BYTES, deletions, tuning);
    }

    @Test
    void a_full_file_is_closed_when_many_others_were_read_and_one_that_is_written_stays_open() throws IOException {
        var segments = segments(Tuning.STANDARD);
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

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void lookups_and_files_follow_a_sorted_map_while_both_ends_move(int seed) throws IOException {
        var random = new Random(seed);
        var disk = fixture.segments();
        var segments = segments(_ -> seed);
        var model = new TreeMap<Long, Segment>();
        for (int step = 0; step < 100; step++) {
            long end = model.isEmpty() ? 20L * BYTES : model.lastKey() + BYTES;
            long position = end - (long) random.nextInt(12) * BYTES + random.nextInt(-1, 2);
            switch (random.nextInt(12)) {
                case 0 -> {
                    segments.deleteBelow(position);
                    model.headMap(position - BYTES, true).clear();
                }
                case 1 -> {
                    segments.deleteFrom(position);
                    model.tailMap(position).clear();
                }
                default -> {
                    var segment = segments.create(end);
                    segment.fsynced(segment.end());
                    model.put(end, segment);
                }
            }
            fixture.settle();
            var found = segments.at(position);
            assertThat(found).isEqualTo(Optional.ofNullable(model.get(position / BYTES * BYTES)));
            if (found.isPresent()) found.get().read(position, MemorySegment.ofArray(new byte[1]));
            assertThat(disk.names().stream().map(Long::valueOf).toList()).isEqualTo(List.copyOf(model.keySet()));
            assertThat(disk.openPaths()).hasSizeLessThanOrEqualTo(seed);
        }
    }
}
