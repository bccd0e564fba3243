// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.storage.index.EntryLayout;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.OlderKeptFiles;
import io.trijet.world.SimulatedDisk;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Kept files whose queue entries are damaged where a position of the log has to be searched in them.
final class DamagedKeptEntriesTest {
    private static final int SEGMENTS = 6;
    private static final QueueKey QUEUE = KeptFixture.QUEUES.getFirst();

    private final KeptFixture test = replica(SEGMENTS);
    private final String name = files(test).names().getFirst();

    DamagedKeptEntriesTest() throws IOException {}

    private static KeptFixture replica(int segmentsPerFile) throws IOException {
        var replica = new KeptFixture(1, 4L * LogFixture.SEGMENT_BYTES);
        replica.write(200);
        for (int segments = segmentsPerFile; segments <= SEGMENTS; segments += segmentsPerFile)
            replica.deleteSegments(segments);
        return replica;
    }

    private static SimulatedDisk files(KeptFixture replica) {
        return replica.fixture.shard().directory("kept");
    }

    private void rotEntries(int from, int until) {
        int entriesAt = OlderKeptFiles.entriesAt(files(test).bytes(name));
        for (long offset = from; offset < until; offset++)
            files(test).rot(name, entriesAt + offset * EntryLayout.BYTES + 3, 1);
    }

    /// The younger file covers the first, middle or last third of the damaged one. A third has about 11 entries.
    @ParameterizedTest
    @CsvSource({"0, 0, 18", "0, 8, 14", "1, 5, 26", "1, 0, 26", "2, 15, 26"})
    void an_entry_is_served_if_it_is_intact_or_a_younger_file_has_it(int third, int from, int until)
            throws IOException {
        var entries = test.queues.get(QUEUE, 0, 50);
        var other = replica(SEGMENTS / 3);
        rotEntries(from, until);
        files(test)
                .replace(Segment.name(9), files(other).read(files(other).names().get(third)));
        test.fixture.powerCut();
        test.open();

        for (int offset = 0; offset < entries.size(); offset++) {
            var entry = entries.get(offset);
            boolean isReplaced = entry.record() / (2 * LogFixture.SEGMENT_BYTES) == third;
            boolean isLost = from <= offset && offset < until && !isReplaced;
            assertThat(test.queues.get(QUEUE, offset))
                    .as("offset %d", offset)
                    .isEqualTo(isLost ? Optional.empty() : Optional.of(entry));
        }

        test.deleteSegments(SEGMENTS);
        for (int part = 0; part < 2; part++) test.takeFrom(other);
        assertThat(test.log.damagedRanges()).isEmpty();
        test.assertKeptFrom(0);
    }

    @ParameterizedTest
    @CsvSource({"5, 5", "12, 12", "16, 12", "20, 12", "21, 21"})
    void a_topic_start_among_damaged_entries_skips_no_offsets(int startOffset, long minOffset) throws IOException {
        long start = test.queues.get(QUEUE, startOffset).orElseThrow().record();
        rotEntries(12, 20);
        test.fixture.on(() -> test.queues.starts().topicBegins("audit", start, test.queues.position()));

        assertThat(test.queues.minOffset(QUEUE)).isEqualTo(minOffset);
        assertThat(test.log.damagedRanges()).hasSize(1);
    }
}
