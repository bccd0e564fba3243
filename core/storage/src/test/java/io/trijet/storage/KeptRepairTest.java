// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static io.trijet.storage.KeptFixture.QUEUES;
import static io.trijet.storage.LogFixture.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.kept.KeptBackup;
import io.trijet.storage.kept.OlderKeptFiles;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.world.NodeDied;
import io.trijet.world.SimulatedDisk;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Damage in kept files: how it is found, and how a file is written again from its own and other replicas' messages.
final class KeptRepairTest {
    private static final int SEGMENTS = 6;

    /// Three files, of two segments each.
    private final KeptFixture test = replica(1, 2);

    KeptRepairTest() throws IOException {}

    /// Replicas that delete in different steps end their files at different positions.
    private static KeptFixture replica(long seed, int step) throws IOException {
        var replica = new KeptFixture(seed, 4L * SEGMENT_BYTES);
        replica.write(200);
        for (int segments = step; segments <= SEGMENTS; segments += step) replica.deleteSegments(segments);
        return replica;
    }

    private static SimulatedDisk files(KeptFixture replica) {
        return replica.fixture.shard().directory("kept");
    }

    private static void rot(KeptFixture replica, int message) {
        for (var name : files(replica).names()) {
            int at = new String(files(replica).bytes(name), StandardCharsets.ISO_8859_1)
                    .indexOf(KeptFixture.text(message));
            if (at < 0) continue;
            files(replica).rot(name, at + 20, 1);
            return;
        }
        throw new AssertionError("message " + message + " is not kept");
    }

    private static void scrub(KeptFixture replica) throws IOException {
        long passes = replica.log.scrubPasses();
        replica.fixture.on(replica.log::startScrubbing);
        assertThat(replica.fixture.world.runUntil(
                        () -> replica.log.scrubPasses() > passes,
                        Duration.ofMinutes(2).toNanos()))
                .isTrue();
    }

    private static List<String> damaged(KeptFixture replica) {
        return replica.log.damagedRanges().stream().map(DamagedRange::file).toList();
    }

    private static void assertSound(KeptFixture replica) throws IOException {
        scrub(replica);
        assertThat(damaged(replica)).isEmpty();
        replica.assertKeptFrom(0);
        assertThat(replica.find("number 48", 10, 0)).containsExactly(48L);
        assertThat(files(replica).names()).allMatch(name -> name.matches("[0-9]+"));
        assertThat(replica.fixture.failures).isEmpty();
    }

    /// Every 13th byte of the middle file: frames, records, keys, places, entries and tables.
    @Test
    void any_flipped_bit_is_found_and_repaired_from_a_replica_with_other_files() throws IOException {
        var other = replica(2, 3);
        var name = files(test).names().get(1);
        int size = files(test).bytes(name).length;
        for (int at = 0; at < size; at += 13) {
            files(test).rot(name, at, at % 8);
            scrub(test);
            assertThat(damaged(test)).as("byte %d", at).containsExactly("kept/" + name);
            test.takeFrom(other);
            assertSound(test);
            name = files(test).names().getLast();
        }
        assertThat(test.fixture.meter().count(StorageMetric.KEPT_FILES_REPAIRED))
                .isEqualTo(Math.ceilDiv(size, 13));
        assertThat(test.fixture.meter().gauge(StorageMetric.KEPT_FILES_DAMAGED)).isZero();
    }

    @Test
    void a_damaged_frame_key_or_table_needs_no_other_replica() throws IOException {
        var bytes = files(test).bytes(files(test).names().getLast());
        for (int at : List.of(10, OlderKeptFiles.keysAt(bytes), OlderKeptFiles.tableAt(bytes), bytes.length - 1)) {
            files(test).rot(files(test).names().getLast(), at, 3);
            scrub(test);
            assertThat(damaged(test)).hasSize(1);
            test.fixture.settle();
            assertSound(test);
        }
    }

    @Test
    void an_unreadable_sector_a_shortened_file_and_a_deleted_one_are_repaired() throws IOException {
        var other = replica(2, 3);
        var names = files(test).names();
        files(test).makeUnreadable(names.get(0), 1024);
        files(test).truncate(names.get(1), 1000);
        files(test).delete(names.get(2));
        scrub(test);
        assertThat(damaged(test)).hasSize(3);
        for (int i = 0; i < 3; i++) test.takeFrom(other);
        assertSound(test);
    }

    @Test
    void two_replicas_that_are_damaged_in_different_places_repair_each_other() throws IOException {
        var other = replica(2, 2);
        rot(test, 8);
        rot(other, 12);
        files(other).makeUnreadable(files(other).names().getFirst(), 3000);
        for (var each : List.of(test, other)) {
            scrub(each);
            each.fixture.settle();
            assertThat(each.exchange.needsCopies(each.exchange.damagedFiles().getFirst()))
                    .isTrue();
        }
        test.takeFrom(other);
        other.takeFrom(test);
        assertSound(test);
        assertSound(other);
    }

    @Test
    void a_message_that_every_replica_has_lost_is_not_skipped() throws IOException {
        var other = replica(2, 3);
        rot(test, 8);
        rot(other, 8);
        scrub(test);
        var before = damaged(test);
        test.takeFrom(other);
        assertThat(damaged(test)).hasSize(1).isEqualTo(before);
        test.fixture.on(() -> {
            var lost = test.queues.get(QUEUES.get(0), 2).orElseThrow();
            assertThatThrownBy(() -> test.read(lost)).isInstanceOf(CorruptRecordException.class);
        });
        assertThatThrownBy(() -> test.find("number 8", 10, 0)).isInstanceOf(CorruptRecordException.class);

        long next = test.queues.get(QUEUES.get(2), 2).orElseThrow().record();
        test.fixture.on(() -> test.queues.starts().topicBegins("audit", next, test.queues.position()));
        test.fixture.world.runFor(Duration.ofMinutes(10).toNanos());
        test.fixture.settle();
        assertThat(damaged(test)).as("once it has expired").isEmpty();
        test.assertKeptFrom(10);
    }

    @Test
    void a_repair_from_a_replica_that_keeps_fewer_topics_loses_no_message() throws IOException {
        var both = new KeptFixture(3, 4L * SEGMENT_BYTES);
        both.fixture.on(() -> both.queues.starts().topicBegins("logs", 0, 0));
        both.write(200);
        both.deleteSegments(2);
        rot(both, 8);
        scrub(both);
        both.takeFrom(test);
        assertThat(damaged(both)).isEmpty();
        both.fixture.on(() -> {
            for (int message = 0; message < 200; message++)
                assertThat(both.read(both.queues
                                .get(QUEUES.get(message % 4), message / 4)
                                .orElseThrow()))
                        .isEqualTo(KeptFixture.text(message));
        });
    }

    @Test
    void a_damaged_position_table_does_not_make_a_message_look_deleted() throws IOException {
        var name = files(test).names().getFirst();
        long record = test.queues.get(QUEUES.get(0), 1).orElseThrow().record();
        // The position of the third record.
        files(test).rot(name, OlderKeptFiles.placesAt(files(test).bytes(name)) + 2 * 16 + 5, 0);
        test.fixture.on(() -> assertThat(test.log.holds(record)).isTrue());
    }

    @Test
    void reading_a_record_that_is_not_kept_does_not_count_as_damage() throws IOException {
        var entry = test.queues.get(QUEUES.get(0), 0).orElseThrow();
        long next = test.queues.get(QUEUES.get(2), 0).orElseThrow().record();
        assertThat(next - 1).isGreaterThan(entry.position() + entry.size() + 8);
        test.fixture.on(() -> assertThatThrownBy(() -> test.log.transientView(next - 1, 1))
                .hasMessageContaining("it is not among the kept records"));
        assertThat(damaged(test)).isEmpty();
        assertThat(test.fixture.meter().count(StorageMetric.KEPT_RECORDS_DAMAGED))
                .isZero();
    }

    @Test
    void a_file_that_a_newer_one_splits_counts_once() throws IOException {
        var whole = new KeptFixture(2, 8L * SEGMENT_BYTES);
        whole.write(200);
        whole.deleteSegments(SEGMENTS);
        assertThat(files(whole).names()).hasSize(1);
        long wholeBytes = whole.kept.bytes();
        var middle = files(test).bytes(files(test).names().get(1));
        files(whole).replace(String.format("%020d", 9), MemorySegment.ofArray(middle));
        whole.fixture.powerCut();
        whole.open();
        assertThat(whole.kept.bytes()).isEqualTo(wholeBytes + middle.length);
    }

    @Test
    void damage_is_still_known_after_a_restart() throws IOException {
        rot(test, 8);
        scrub(test);
        var before = damaged(test);
        test.fixture.powerCut();
        test.open();
        assertThat(damaged(test)).hasSize(1).isEqualTo(before);
    }

    @Test
    void a_damaged_file_does_not_keep_the_others_from_being_compacted() throws IOException {
        var both = new KeptFixture(3, 8L * SEGMENT_BYTES);
        for (var topic : List.of("logs", "audit"))
            both.fixture.on(() -> both.queues.starts().topicBegins(topic, 0, 0));
        both.write(200);
        for (int segments = 2; segments <= SEGMENTS; segments += 2) both.deleteSegments(segments);
        rot(both, 8);
        scrub(both);
        both.fixture.on(
                () -> both.queues.starts().topicBegins("logs", both.log.startPosition(), both.queues.position()));
        var second = files(both).names().get(1);
        for (int i = 0; i < 3; i++) both.deleteSegments(SEGMENTS);
        assertThat(files(both).names()).doesNotContain(second);
        assertThat(damaged(both)).hasSize(1);
    }

    /// Without a pass of the scrubber.
    @Test
    void a_member_that_sends_a_file_finds_its_damage() throws IOException {
        var other = replica(2, 2);
        rot(test, 8);
        rot(other, 12);
        scrub(test);
        test.takeFrom(other);
        assertThat(damaged(other)).hasSize(1);
    }

    @Test
    void kept_files_are_read_at_the_logs_pace() throws IOException {
        var large = new KeptFixture(4, 4L * SEGMENT_BYTES);
        large.write(2000);
        for (int segments = 4; segments <= 80; segments += 4) large.deleteSegments(segments);
        large.fixture.on(() -> large.log.startScrubbing());
        large.fixture.world.runFor(
                Scrubber.INITIAL_DELAY_NANOS + Duration.ofMillis(10).toNanos());
        long allowed = ScrubConfig.defaults().bytesPerSecond() / 100 + 4L * SEGMENT_BYTES;
        assertThat(large.kept.bytes()).isGreaterThan(2 * allowed);
        assertThat(large.fixture.meter().count(StorageMetric.SCRUBBED_BYTES)).isBetween(1L, allowed);
        large.fixture.world.runFor(Duration.ofSeconds(5).toNanos());
        assertThat(large.fixture.meter().count(StorageMetric.SCRUBBED_BYTES))
                .isEqualTo(large.kept.bytes() + large.log.end() - large.log.startPosition());
    }

    /// The process dies in each call that changes the disk, and once after the last.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothing_is_lost_wherever_a_repair_is_interrupted(boolean isPowerCut) throws IOException {
        var other = replica(2, 3);
        long calls = 1;
        for (int call = 0; call < calls; call++) {
            var each = replica(call, 2);
            var name = files(each).names().get(1);
            rot(each, 48);
            files(each).rot(name, OlderKeptFiles.entriesAt(files(each).bytes(name)) + 30, 2);
            scrub(each);
            var node = each.fixture.node;
            Runnable death = isPowerCut ? node::cutPower : node::kill;
            long before = each.fixture.root().calls();
            if (call > 0) each.fixture.root().faults().crashAtCall(call - 1L, death);
            try {
                each.takeFrom(other);
                if (call == 0) {
                    calls = each.fixture.root().calls() - before + 1;
                    death.run();
                }
            } catch (NodeDied _) {
                // As ordered.
            }
            each.fixture.root().faults().clear();
            node.start();
            each.open();
            each.deleteSegments(SEGMENTS);
            each.takeFrom(other);
            assertSound(each);
        }
        assertThat(calls).isGreaterThan(15);
    }

    @Test
    void a_file_without_tables_that_a_power_cut_brings_back_after_its_repair_is_deleted() throws IOException {
        var name = files(test).names().getLast();
        var bytes = files(test).bytes(name);
        files(test).truncate(name, OlderKeptFiles.tableAt(bytes));
        var shortened = files(test).read(name);
        scrub(test);
        test.takeFrom(replica(2, 3));
        files(test).replace(name, shortened);
        test.fixture.powerCut();
        test.open();
        assertSound(test);
    }

    @Test
    void a_file_without_tables_is_repaired_although_the_replica_has_deleted_its_expired_part() throws IOException {
        var other = replica(2, 3);
        long start = other.queues.get(QUEUES.getFirst(), 18).orElseThrow().record();
        assertThat(start / SEGMENT_BYTES).isEqualTo(3);
        test.fixture.powerCut();
        test.open();
        var name = files(test).names().get(1);
        files(test).truncate(name, OlderKeptFiles.tableAt(files(test).bytes(name)));
        for (var each : List.of(test, other)) {
            each.fixture.on(() -> each.queues.starts().topicBegins("audit", start, each.queues.position()));
            each.deleteSegments(SEGMENTS);
        }
        assertThat(damaged(test)).containsExactly("kept/" + name);
        test.takeFrom(other);
        assertThat(damaged(test)).isEmpty();
        test.assertKeptFrom(72);
    }

    @Test
    void a_file_opens_by_its_second_frame_and_table_and_is_rejected_without_a_frame() throws IOException {
        var name = files(test).names().getFirst();
        files(test).rot(name, OlderKeptFiles.tableAt(files(test).bytes(name)) + 5, 1);
        files(test).rot(name, 10, 1);
        test.fixture.powerCut();
        test.open();
        test.assertKeptFrom(0);

        files(test).rot(name, files(test).bytes(name).length - 10, 1);
        test.fixture.powerCut();
        assertThatThrownBy(test::open).hasMessageContaining(name + " is damaged");
        assertThatThrownBy(() -> KeptBackup.open(test.fixture.shard(), List.of()))
                .isInstanceOf(KeptBackup.DamagedFileException.class);
        assertThat(files(test).names()).contains(name);
    }

    @Test
    void the_log_is_not_deleted_if_the_disk_misplaces_the_writes_of_its_copy() throws IOException {
        test.fixture.root().faults().misdirectWrites(Integer.MAX_VALUE, 8);
        test.deleteSegments(SEGMENTS + 2);

        assertThat(test.fixture.failures).singleElement().asString().contains("differs from what was written");
        assertThat(test.log.startPosition()).isEqualTo((long) SEGMENTS * SEGMENT_BYTES);
    }
}
