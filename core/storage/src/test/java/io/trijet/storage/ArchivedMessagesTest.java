// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static io.trijet.storage.KeptFixture.QUEUES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.index.EntryLayout;
import io.trijet.storage.kept.ArchivedFile;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Kept messages that are in the archive only.
final class ArchivedMessagesTest {
    private static final int SEGMENTS = 39;

    private final ArchiveFixture test = new ArchiveFixture(1);

    ArchivedMessagesTest() throws IOException {
        test.replica.write(1200);
        for (int segments = 1; segments <= SEGMENTS; segments++) test.replica.deleteSegments(segments);
    }

    private static List<String> texts(int queue) {
        var texts = new ArrayList<String>();
        for (int message = queue; message < 1200; message += 4) texts.add(KeptFixture.text(message));
        return texts;
    }

    private long keptBytes() {
        return test.replica.fixture.meter().gauge(StorageMetric.KEPT_BYTES);
    }

    @Test
    void archived_messages_leave_the_disk_and_can_be_read_also_after_a_restart() throws IOException {
        long before = keptBytes();
        test.archiveAll();
        assertThat(test.archived).hasSizeGreaterThan(5);
        assertThat(keptBytes()).isLessThan(before / 2);
        assertThat(test.read(QUEUES.get(0))).isEqualTo(texts(0));
        test.restart();
        assertThat(test.read(QUEUES.get(2))).isEqualTo(texts(2));
        assertThat(test.replica.fixture.failures).isEmpty();
    }

    @Test
    void the_cache_of_small_files_is_not_much_larger_than_they_are() throws IOException {
        test.archiveAll();
        assertThat(test.read(QUEUES.get(0))).isEqualTo(texts(0));
        long archivedBytes =
                test.archived.values().stream().mapToLong(ArchivedFile::bytes).sum();
        try (var cache = test.replica.fixture.shard().directory("kept").open("fetched")) {
            assertThat(cache.size()).isBetween(1L, 2 * archivedBytes);
        }
    }

    @Test
    void files_within_the_local_size_limit_are_not_archived() throws IOException {
        long before = keptBytes();
        assertThat(test.store(before)).isFalse();
        while (test.store(before / 2)) test.follow();
        assertThat(test.archived).hasSizeBetween(SEGMENTS / 4, SEGMENTS * 3 / 4);
    }

    @Test
    void local_files_are_kept_until_their_index_has_been_read_back_from_the_archive() throws IOException {
        assertThat(test.store(0)).isTrue();
        var object = test.storage.names().getFirst();
        test.storage.damage(object, 10);
        long before = keptBytes();
        test.follow();
        test.storage.lose(object);
        test.follow();
        assertThat(keptBytes()).isEqualTo(before);
        test.replica.assertKeptFrom(0);
    }

    @Test
    void a_disk_that_fills_during_the_download_of_an_index_only_postpones_it() throws IOException {
        var machine = test.replica.fixture;
        var files = machine.shard().directory("kept");
        assertThat(test.store(0)).isTrue();
        long before = keptBytes();
        machine.on(() -> {
            test.archive.setFiles(test.archived);
            test.archive.replaceNext();
        });
        assertThat(machine.world.runUntil(() -> files.exists("indexing"), 1_000_000_000))
                .isTrue();

        files.limitFreeSpace(0);
        machine.world.runFor(Duration.ofMinutes(1).toNanos());
        assertThat(keptBytes()).isEqualTo(before);

        files.limitFreeSpace(2 << 20);
        test.follow();
        assertThat(keptBytes()).isLessThan(before);
    }

    @Test
    void a_missing_object_is_named_in_the_error_and_not_requested_again_at_once() throws IOException {
        test.archiveAll();
        var object = test.storage.names().getFirst();
        test.storage.lose(object);
        assertThatThrownBy(() -> test.read(QUEUES.get(0)))
                .isInstanceOf(ArchivedRecordException.class)
                .hasMessageContaining(object)
                .hasMessageContaining("no such object");
        long asked = test.replica.fixture.meter().count(StorageMetric.ARCHIVE_READS_FAILED);
        for (int i = 0; i < 100; i++)
            assertThatThrownBy(() -> test.read(QUEUES.get(0))).isInstanceOf(ArchivedRecordException.class);
        assertThat(test.replica.fixture.meter().count(StorageMetric.ARCHIVE_READS_FAILED))
                .isEqualTo(asked);
    }

    @Test
    void a_damaged_object_is_an_error_and_not_another_message() throws IOException {
        test.archiveAll();
        test.storage.damage(test.storage.names().getFirst(), 100);
        assertThatThrownBy(() -> test.read(QUEUES.get(0)))
                .isInstanceOf(ArchivedRecordException.class)
                .hasMessageContaining("damaged");
    }

    @Test
    void reading_goes_on_once_the_archive_is_back() throws IOException {
        test.archiveAll();
        test.storage.startOutage(Duration.ofSeconds(30).toNanos());
        assertThatThrownBy(() -> test.read(QUEUES.get(0))).hasMessageContaining("the archive is down");
        test.replica.fixture.world.runFor(Duration.ofSeconds(40).toNanos());
        assertThat(test.read(QUEUES.get(0))).isEqualTo(texts(0));
    }

    @Test
    void a_damaged_file_is_not_archived_and_is_listed_for_repair() throws IOException {
        var kept = test.replica.fixture.shard().directory("kept");
        kept.rot(kept.names().getFirst(), 800, 1);
        assertThat(test.store(0)).isFalse();
        assertThat(test.storage.names()).isEmpty();
        assertThat(test.replica.exchange.damagedFiles()).hasSize(1);
    }

    @Test
    void index_files_of_expired_messages_are_deleted_once_their_objects_leave_the_archive_list() throws IOException {
        test.archiveAll();
        int files = test.replica.fixture.shard().directory("kept").names().size();
        long start = test.archived.lastKey();
        test.replica.fixture.on(
                () -> test.replica.queues.starts().topicBegins("audit", start, test.replica.queues.position()));
        test.replica.deleteSegments(SEGMENTS);
        assertThat(test.replica.fixture.shard().directory("kept").names()).hasSize(files);

        test.replica.fixture.on(() -> {
            var unserved = test.archive.unserved(test.replica.queues.topicStarts());
            assertThat(unserved).hasSameElementsAs(test.archived.keySet());
            unserved.forEach(test.archived::remove);
        });
        test.follow();
        test.replica.deleteSegments(SEGMENTS);
        assertThat(test.replica.fixture.shard().directory("kept").names()).hasSizeLessThan(3);
    }

    /// A replica that was away has one file for what the leader has many.
    @Test
    void a_replica_keeps_its_local_messages_on_both_sides_of_an_archived_range() throws IOException {
        assertThat(test.store(0)).isTrue();
        test.follow();
        assertThat(test.store(0)).isTrue();
        var lagging = new ArchiveFixture(new KeptFixture(2, 64L * LogFixture.SEGMENT_BYTES), test);
        lagging.replica.write(1200);
        lagging.replica.deleteSegments(SEGMENTS);
        assertThat(lagging.replica.fixture.shard().directory("kept").names()).hasSize(1);

        var middle = test.archived.lastEntry();
        lagging.archived.put(middle.getKey(), middle.getValue());
        lagging.follow();
        assertThat(lagging.replica.fixture.meter().count(StorageMetric.ARCHIVED_FILES_REPLACED))
                .isEqualTo(1);
        for (int round = 0; round < 4; round++) {
            assertThat(lagging.read(QUEUES.get(0))).as("round %d", round).isEqualTo(texts(0));
            assertThat(lagging.read(QUEUES.get(2))).isEqualTo(texts(2));
            if (round % 2 == 1) lagging.replica.deleteSegments(SEGMENTS);
            lagging.restart();
        }
    }

    /// With `flush = async`, a record is safe before it is fsynced.
    @Test
    void messages_survive_the_loss_of_the_unsynced_record_that_lists_their_file() throws IOException {
        listFileWithoutFsync();
        test.archived.clear();
        test.restart();
        assertThat(test.read(QUEUES.get(0))).isEqualTo(texts(0));
    }

    @Test
    void a_file_leaves_the_disk_once_the_record_that_lists_it_is_fsynced() throws IOException {
        long before = keptBytes();
        listFileWithoutFsync();
        test.replica.fixture.on(test.replica.log::persist);
        appendWithoutFsync();
        test.replica.fixture.settle();
        assertThat(keptBytes()).isLessThan(before);
    }

    private void listFileWithoutFsync() throws IOException {
        assertThat(test.store(0)).isTrue();
        appendWithoutFsync();
        test.follow();
    }

    private void appendWithoutFsync() throws IOException {
        test.replica.fixture.on(() -> {
            test.replica.log.append(RecordKind.STATE, 1, 0, (_, _) -> {});
            test.replica.log.write();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "unreadable", "wrong"})
    void a_file_whose_last_record_cannot_be_located_counts_as_damaged(String fault) throws IOException {
        test.restart();
        var kept = test.replica.fixture.shard().directory("kept");
        var name = kept.names().getFirst();
        long place = lastPlace(kept.bytes(name));
        switch (fault) {
            case "missing" -> kept.delete(name);
            case "unreadable" -> kept.makeUnreadable(name, place);
            default -> kept.rot(name, place, 1);
        }
        test.replica.fixture.on(() -> {
            var upload = test.archive.next(0, 0);
            // The archiver reads the file's time there.
            if (upload.isPresent())
                test.replica.log.transientView(upload.get().lastRecord(), 1).close();
        });
        assertThat(test.replica.exchange.damagedFiles()).hasSize(1);
    }

    /// The layout is drawn in `KeptFile` and `KeptShape`.
    private static long lastPlace(byte[] file) {
        var frame = ByteBuffer.wrap(file);
        long entryBytes = frame.getLong(40) * EntryLayout.BYTES;
        long tableBytes = frame.getInt(48);
        return file.length - 64 - 2 * tableBytes - entryBytes - 16;
    }

    @Test
    void a_compaction_that_ends_after_its_range_was_archived_does_not_stop_archiving() throws IOException {
        assertThat(test.store(0)).isTrue();
        test.follow();
        assertThat(test.store(0)).isTrue();
        // Its first file ends in the middle of the leader's second one.
        var follower = new ArchiveFixture(new KeptFixture(2, 3000), test);
        var fixture = follower.replica.fixture;
        follower.replica.write(1200);
        follower.replica.deleteSegments(SEGMENTS);
        follower.archived.putAll(test.archived.headMap(test.archived.lastKey()));
        follower.follow();

        fixture.shard().faults().slowUntil(Long.MAX_VALUE, Duration.ofSeconds(3).toNanos());
        follower.replica.deleteSegments(SEGMENTS);
        fixture.shard().faults().clear();
        follower.archived.putAll(test.archived);
        for (int round = 0; round < 5; round++) {
            follower.follow();
            follower.replica.deleteSegments(SEGMENTS);
        }

        assertThat(follower.store(0)).as("it archives as the next leader").isTrue();
        assertThat(fixture.meter().count(StorageMetric.ARCHIVED_FILES_REPLACED)).isEqualTo(3);
        follower.restart();
        assertThat(follower.read(QUEUES.get(0))).isEqualTo(texts(0));
    }

    @Test
    void only_files_that_end_at_or_below_the_start_of_their_topic_may_be_dropped() throws IOException {
        test.archiveAll();
        long end = test.archived.firstKey();

        assertThat(test.archive.unserved(new TreeMap<>(Map.of("audit", end - 1))))
                .isEmpty();
        assertThat(test.archive.unserved(new TreeMap<>(Map.of("audit", end)))).containsExactly(end);
        assertThat(test.archive.unserved(new TreeMap<>())).containsExactlyElementsOf(test.archived.keySet());
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "0, 1"})
    void the_index_of_one_file_does_not_justify_dropping_another_with_the_same_end(int fromShift, int checksumShift)
            throws IOException {
        assertThat(test.store(0)).isTrue();
        test.follow();
        test.archived.replaceAll((end, file) -> new ArchivedFile(
                "other", file.from() + fromShift, end, file.bytes(), file.checksum() + checksumShift, 0, 0));
        test.archive.setFiles(test.archived);

        assertThat(test.archive.unserved(new TreeMap<>())).isEmpty();
    }

    @Test
    void an_aborted_download_that_still_completes_does_not_start_one_beside_its_successor() throws IOException {
        test.archiveAll();
        var lagging = new ArchiveFixture(new KeptFixture(2), test);
        lagging.replica.write(1200);
        lagging.replica.deleteSegments(SEGMENTS);
        lagging.archived.putAll(test.archived);
        var fixture = lagging.replica.fixture;
        var kept = fixture.shard().directory("kept");
        fixture.on(() -> {
            lagging.archive.setFiles(lagging.archived);
            lagging.archive.replaceNext();
        });
        long patience = Duration.ofMinutes(1).toNanos();
        assertThat(fixture.world.runUntil(() -> kept.exists("indexing"), patience))
                .isTrue();
        assertThat(fixture.world.runUntil(() -> !kept.exists("indexing"), patience))
                .isTrue();

        fixture.on(lagging.archive::forget);
        lagging.follow();
        fixture.world.runFor(patience);

        assertThat(fixture.meter().count(StorageMetric.ARCHIVED_FILES_REPLACED)).isEqualTo(test.archived.size() + 1);
        assertThat(lagging.read(QUEUES.get(0))).isEqualTo(texts(0));
    }
}
