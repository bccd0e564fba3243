// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static io.trijet.storage.KeptFixture.QUEUES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.kept.ExpiredKeptFiles;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.kept.KeptPoint;
import io.trijet.storage.kept.OlderKeptFiles;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.world.SimulatedDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Damage in the index that a replica has of an archived file, and in a file that is to be archived.
final class DamagedArchiveIndexTest {
    private final ArchiveFixture test = fixture(1);
    private final SimulatedDisk files = test.replica.fixture.shard().directory("kept");
    /// Of the first file, once its records are gone.
    private final int placesAt;

    DamagedArchiveIndexTest() throws IOException {
        var whole = files.bytes(files.names().getFirst());
        placesAt = OlderKeptFiles.placesAt(whole) - OlderKeptFiles.keysAt(whole) + 64;
    }

    private static ArchiveFixture fixture(long seed) throws IOException {
        var fixture = new ArchiveFixture(seed);
        fixture.replica.write(200);
        for (int segments = 2; segments <= 6; segments += 2) fixture.replica.deleteSegments(segments);
        return fixture;
    }

    /// Archives the first file, and returns the name of its index.
    private String archiveFirst() throws IOException {
        assertThat(test.store(0)).isTrue();
        test.follow();
        return files.names().getLast();
    }

    private void scrub() throws IOException {
        test.replica.fixture.on(test.replica.log::startScrubbing);
        test.replica.fixture.world.runFor(Duration.ofSeconds(70).toNanos());
    }

    private List<DamagedRange> damage() {
        return test.replica.log.damagedRanges();
    }

    @Test
    void a_damaged_index_is_found_and_read_again_from_the_archive() throws IOException {
        var all = test.read(QUEUES.get(0));
        var name = archiveFirst();
        for (int at = 0; at < files.bytes(name).length; at += 29) {
            files.rot(name, at, 0);
            scrub();
            assertThat(damage()).as("byte %d", at).hasSize(1);
            test.follow();
            assertThat(damage()).isEmpty();
            name = files.names().getLast();
        }
        assertThat(test.read(QUEUES.get(0))).isEqualTo(all);
    }

    @Test
    void a_damaged_index_comes_from_another_replica_while_the_archive_is_down() throws IOException {
        var name = archiveFirst();
        var other = new ArchiveFixture(fixture(2).replica, test);
        other.archived.putAll(test.archived);
        other.follow();
        var sound = files.bytes(name);
        files.rot(name, placesAt + 7, 3);
        test.storage.startOutage(Duration.ofHours(1).toNanos());
        scrub();
        test.replica.takeCopiesFrom(other.replica);
        assertThat(damage()).isEmpty();
        assertThat(files.bytes(files.names().getLast())).isEqualTo(sound);
    }

    @Test
    void a_reader_that_fails_has_the_index_checked_at_once() throws IOException {
        var name = archiveFirst();
        test.replica.fixture.on(test.replica.log::startScrubbing);
        files.rot(name, placesAt + 4, 3);
        assertThatThrownBy(() -> test.read(QUEUES.get(0))).isInstanceOf(CorruptRecordException.class);
        test.replica.fixture.settle();
        assertThat(damage()).hasSize(1);
    }

    /// A new replica has no checksum for it.
    @Test
    void a_damaged_index_is_not_sent_whole() throws IOException {
        files.rot(archiveFirst(), placesAt + 7, 3);
        var answer = test.replica.give(new KeptFetchRequest(KeptPoint.NOTHING, 1, -1, 0));
        while (answer instanceof KeptFetchResponse.Piece piece) {
            long next = piece.offset() + piece.bytes().byteSize();
            assertThat(next).isLessThan(piece.total());
            answer = test.replica.give(new KeptFetchRequest(KeptPoint.NOTHING, 1, piece.file(), next));
        }
        assertThat(answer).isEqualTo(new KeptFetchResponse.Whole(0));
    }

    /// No replica could read the index back from such an object.
    @Test
    void a_file_with_a_damaged_frame_is_archived_only_after_its_repair() throws IOException {
        files.rot(files.names().getFirst(), 10, 0);
        assertThat(test.store(0)).isFalse();
        test.replica.fixture.settle();
        archiveFirst();
        assertThat(test.replica.fixture.meter().count(StorageMetric.ARCHIVED_FILES_REPLACED))
                .isEqualTo(1);
    }

    @Test
    void a_failed_fsync_of_a_downloaded_index_is_reported_and_the_local_messages_stay() throws IOException {
        var failures = new ArrayList<IOException>();
        test.whenFailed = failures::add;
        files.faults().failFsyncs(name -> name.endsWith("indexing"), 1);
        archiveFirst();
        assertThat(failures).hasSize(1);

        test.restart();
        test.replica.assertKeptFrom(0);
    }

    @Test
    void an_index_that_expires_while_it_waits_for_its_check_is_not_reported_as_damaged() throws IOException {
        var entries = test.replica.queues.get(QUEUES.get(0), 0, 50);
        test.archiveAll();
        var names = files.names();
        // Each of these positions lies in a message of another topic.
        test.replica.fixture.on(() -> {
            for (int offset : List.of(1, 15))
                assertThat(test.replica.log.holds(entries.get(offset).record() - 1))
                        .isFalse();
            test.replica
                    .queues
                    .starts()
                    .topicBegins("audit", test.archived.pollFirstEntry().getKey(), test.replica.queues.position());
        });
        test.follow();
        test.replica.deleteSegments(6);
        assertThat(files.names()).hasSize(names.size() - 1);

        test.replica.fixture.on(test.replica.log::startScrubbing);
        test.replica.fixture.settle();
        assertThat(test.replica.fixture.meter().count(StorageMetric.SCRUBBED_BYTES))
                .as("the size of the other suspect index")
                .isIn(files.names().stream()
                        .map(name -> (long) files.bytes(name).length)
                        .toList());
        assertThat(damage()).isEmpty();
    }

    @Test
    void until_an_archive_is_attached_an_index_is_neither_damaged_nor_deleted() throws IOException {
        var name = archiveFirst();
        test.replica.fixture.powerCut();
        test.replica.open();

        assertThatThrownBy(() -> test.read(QUEUES.get(0))).hasMessageContaining("it is in the archive");
        scrub();
        assertThat(damage()).isEmpty();
        test.replica.fixture.on(() -> ExpiredKeptFiles.delete(test.replica.kept, _ -> Long.MAX_VALUE));
        test.replica.fixture.settle();
        assertThat(files.names()).containsExactly(name);
    }
}
