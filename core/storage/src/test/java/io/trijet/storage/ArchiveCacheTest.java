// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.ArchivedRecordException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The cache of archived blocks on a full or failing disk. A block holds about six records, and some lie in two.
final class ArchiveCacheTest {
    private static final QueueKey QUEUE = KeptFixture.QUEUES.getFirst();
    private static final int ARCHIVED_MESSAGES = 20;

    private final ArchiveFixture test = new ArchiveFixture(1);
    private final LogFixture machine = test.replica.fixture;

    ArchiveCacheTest() throws IOException {
        test.replica.write(200);
        for (int segments = 2; segments <= 6; segments += 2) test.replica.deleteSegments(segments);
        test.archiveAll();
    }

    /// Returns the message, or the reason why it cannot be read; empty while it is being fetched.
    private Optional<String> poll(int offset) throws IOException {
        var found = new ArrayList<String>();
        test.readable.clear();
        machine.on(() -> {
            try {
                found.add(
                        test.replica.read(test.replica.queues.get(QUEUE, offset).orElseThrow()));
            } catch (ArchivedRecordException e) {
                if (!e.isBeingFetched()) found.add(e.toString());
            }
        });
        return found.stream().findFirst();
    }

    private String read(int offset) throws IOException {
        for (int wakeUps = 0; wakeUps < 20; wakeUps++) {
            var found = poll(offset);
            if (found.isPresent()) return found.get();
            machine.settle();
            assertThat(test.readable).contains(QUEUE);
        }
        throw new AssertionError("message " + offset + " is fetched again and again");
    }

    private void fillDiskAfter(int blocks) throws IOException {
        assertThat(poll(0)).isEmpty();
        assertThat(poll(12)).isEmpty();
        for (int i = 0; i < blocks; i++) {
            long before = machine.meter().count(StorageMetric.ARCHIVE_BYTES_FETCHED);
            assertThat(machine.world.runUntil(
                            () -> machine.meter().count(StorageMetric.ARCHIVE_BYTES_FETCHED) > before,
                            Duration.ofSeconds(1).toNanos()))
                    .isTrue();
        }
        machine.root().limitFreeSpace(LogFixture.SEGMENT_BYTES / 4 - 1);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void a_cache_that_cannot_grow_beyond_a_few_blocks_serves_messages_in_any_order(int seed) throws IOException {
        fillDiskAfter(1 + seed);
        for (int offset : new Random(seed).ints(60, 0, ARCHIVED_MESSAGES).toArray())
            assertThat(read(offset)).isEqualTo(KeptFixture.text(4 * offset));
    }

    @Test
    void a_record_that_does_not_fit_into_the_cache_is_an_error_until_the_disk_has_room() throws IOException {
        fillDiskAfter(1);
        var found = new ArrayList<String>();
        for (int offset = 0; offset < ARCHIVED_MESSAGES; offset++) found.add(read(offset));
        assertThat(found).startsWith(KeptFixture.text(0)).anyMatch(text -> text.contains("not enough disk space"));

        machine.root().restoreFreeSpace();
        machine.world.runFor(Duration.ofSeconds(6).toNanos());
        for (int offset = 0; offset < ARCHIVED_MESSAGES; offset++)
            assertThat(read(offset)).isEqualTo(KeptFixture.text(4 * offset));
    }

    @Test
    void a_failed_write_leaves_no_reader_of_another_object_waiting() throws IOException {
        machine.root().faults().failWrites(name -> name.endsWith("fetched"), 1);
        var offsets = List.of(0, firstOffsetFrom(test.archived.firstKey()));
        for (int offset : offsets) assertThat(poll(offset)).isEmpty();

        machine.settle();

        var found = new ArrayList<String>();
        for (int offset : offsets) poll(offset).ifPresent(found::add);
        assertThat(found).hasSize(2);
        assertThat(machine.meter().count(StorageMetric.ARCHIVE_READS_FAILED)).isOne();
    }

    private int firstOffsetFrom(long position) throws IOException {
        int offset = 0;
        while (test.replica.queues.get(QUEUE, offset).orElseThrow().record() < position) offset++;
        return offset;
    }

    @Test
    void a_cached_block_that_cannot_be_read_is_fetched_again() throws IOException {
        assertThat(read(0)).isEqualTo(KeptFixture.text(0));
        long fetchedBytes = machine.meter().count(StorageMetric.ARCHIVE_BYTES_FETCHED);
        // Like a bad sector, which stays unreadable until it is written.
        machine.root()
                .faults()
                .failReads(
                        name -> name.endsWith("fetched")
                                && machine.meter().count(StorageMetric.ARCHIVE_BYTES_FETCHED) == fetchedBytes,
                        Integer.MAX_VALUE);
        assertThat(read(0)).contains("cannot read it from the disk cache");

        machine.world.runFor(Duration.ofSeconds(6).toNanos());

        assertThat(read(0)).isEqualTo(KeptFixture.text(0));
    }
}
