// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.DiskPurpose;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The log on a full disk.
final class FullDiskTest {
    private static long mark(LogFixture fixture) throws IOException {
        return DurableMark.inspect(fixture.shard()).orElseThrow().position();
    }

    @Test
    void a_full_disk_stops_appends_but_allows_reads_and_a_restart() throws IOException {
        var fixture = new LogFixture(3);
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 5);
        fixture.persist(log);
        fixture.root().limitFreeSpace(1024);
        boolean stopped = false;
        int number = 5;
        while (!stopped) {
            int next = number++;
            try {
                fixture.on(() -> {
                    LogFixture.append(log, 1, LogFixture.text(next));
                    log.persist();
                });
            } catch (IOException e) {
                stopped = true;
            }
            fixture.settle();
            stopped |= !fixture.failures.isEmpty();
        }
        assertThat(fixture.meter().count(StorageMetric.FILLS_FAILED)).isPositive();
        assertThat(LogFixture.texts(log).size()).isGreaterThanOrEqualTo(5);
        long reported = fixture.persisted.getLast();
        fixture.kill();
        // Still full: what is there can be read.
        var full = fixture.open();
        assertThat(full.end()).isGreaterThanOrEqualTo(reported);
        var kept = LogFixture.texts(full);
        assertThat(kept).isEqualTo(LogFixture.texts(0, kept.size()));
        fixture.root().restoreFreeSpace();
        fixture.on(() -> LogFixture.append(full, 1, "room again"));
        fixture.persist(full);
        assertThat(full.persistedEnd()).isEqualTo(full.end());
    }

    @Test
    void on_a_full_disk_only_preallocated_space_is_available_for_appends() throws IOException {
        var fixture = new LogFixture(1);
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 5);
        fixture.persist(log);
        fixture.root().limitFreeSpace(0);
        fixture.on(() -> {
            assertThat(log.hasRoom(DiskPurpose.LOG, 1)).isTrue();
            assertThat(log.hasRoom(DiskPurpose.LOG, 1 << 20)).isFalse();
        });
        fixture.root().limitFreeSpace(3 << 20);
        fixture.on(() -> {
            assertThat(log.hasRoom(DiskPurpose.LOG, 1 << 20)).isTrue();
            assertThat(log.hasRoom(DiskPurpose.LOG, 3 << 20))
                    .as("and some for others")
                    .isFalse();
        });
    }

    /// Without that room, a disk that the log has filled could never be freed.
    @Test
    void preallocation_leaves_room_for_retention() throws IOException {
        var fixture = new LogFixture(1);
        var log = fixture.format();
        fixture.root().limitFreeSpace(DiskPurpose.METADATA.leftBytes(fixture.root()) + 1024);
        fixture.appendAll(log, 1, 0, 1);
        fixture.persist(log);
        assertThat(fixture.root().usableBytes()).isGreaterThan(DiskPurpose.METADATA.leftBytes(fixture.root()));
    }

    /// The history takes a file of its own for it: the mark carries the term instead.
    @Test
    void a_new_term_is_stored_on_a_full_disk_and_survives_a_power_cut() throws IOException {
        var fixture = new LogFixture(1);
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 5);
        fixture.persist(log);
        long second = log.end();
        fixture.root().limitFreeSpace(0);
        fixture.on(() -> LogFixture.append(log, 2, "of a new term"));
        fixture.persist(log);
        assertThat(fixture.failures).isEmpty();
        assertThat(log.persistedEnd()).isEqualTo(log.end());
        for (int start = 0; start < 3; start++) {
            fixture.powerCut();
            assertThat(mark(fixture)).isEqualTo(log.end());
            var again = fixture.open();
            assertThat(again.end()).isEqualTo(log.end());
            assertThat(again.terms()).containsExactly(new TermStart(1, 0), new TermStart(2, second));
        }
        fixture.powerCut();
        fixture.root().restoreFreeSpace();
        var again = fixture.open();
        fixture.on(() -> LogFixture.append(again, 2, "with room"));
        fixture.persist(again);
        fixture.powerCut();
        assertThat(mark(fixture)).isEqualTo(again.end());
        assertThat(fixture.open().terms()).containsExactly(new TermStart(1, 0), new TermStart(2, second));
    }

    /// What rots above the mark is taken for a torn tail: then a member would count without what it confirmed.
    @Test
    void corruption_after_a_term_opened_on_a_full_disk_is_reported_as_damage() throws IOException {
        var fixture = new LogFixture(1);
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 5);
        fixture.persist(log);
        fixture.root().limitFreeSpace(0);
        fixture.on(() -> LogFixture.append(log, 2, "of a new term"));
        long confirmed = log.end();
        fixture.on(() -> LogFixture.append(log, 2, "confirmed, too"));
        fixture.persist(log);
        fixture.powerCut();
        fixture.segments().rot(Segment.name(0), confirmed + 40, 2);
        assertThatThrownBy(fixture::open)
                .isInstanceOfSatisfying(
                        DamagedLogException.class, e -> assertThat(e.position()).isEqualTo(confirmed));
    }

    @Test
    void the_terms_of_a_truncated_tail_do_not_return_after_a_power_cut() throws IOException {
        for (int seed = 0; seed < 60; seed++) {
            var fixture = new LogFixture(seed);
            var log = fixture.format();
            fixture.appendAll(log, 1, 0, 5);
            fixture.persist(log);
            long cut = log.end();
            if (seed % 2 == 0) fixture.root().limitFreeSpace((1 << 16) - 1);
            fixture.on(() -> LogFixture.append(log, 2, "of a leader that fell"));
            fixture.persist(log);
            fixture.root().limitFreeSpace((1 << 16) - 1);
            fixture.on(() -> log.truncateTo(cut));
            long term = seed % 3 == 0 ? 1 : 3;
            fixture.on(() -> LogFixture.append(log, term, "what its follower has instead, which is longer"));
            fixture.persist(log);
            assertThat(fixture.failures).isEmpty();
            fixture.powerCut();
            var expected = new ArrayList<>(List.of(new TermStart(1, 0)));
            if (term > 1) expected.add(new TermStart(term, cut));
            assertThat(mark(fixture)).isEqualTo(log.end());
            assertThat(fixture.open().terms()).as("seed %d", seed).isEqualTo(expected);
        }
    }

    @Test
    void the_durable_mark_stops_at_its_term_limit_on_a_full_disk_and_no_record_is_lost() throws IOException {
        var fixture = new LogFixture(1);
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 5);
        fixture.persist(log);
        fixture.root().limitFreeSpace((1 << 16) - 1);
        int last = 1 + DurableMark.MAX_RECENT_TERMS;
        for (int term = 2; term <= last; term++) {
            long next = term;
            fixture.on(() -> LogFixture.append(log, next, "of term " + next));
            fixture.persist(log);
        }
        long carried = log.end();
        assertThat(mark(fixture)).isEqualTo(carried);
        fixture.on(() -> LogFixture.append(log, last + 1, "one too many"));
        fixture.persist(log);
        assertThat(fixture.failures).isEmpty();
        assertThat(mark(fixture)).isEqualTo(carried);
        fixture.powerCut();
        var again = fixture.open();
        assertThat(again.end()).isEqualTo(log.end());
        assertThat(again.terms()).isEqualTo(log.terms()).hasSize(last + 1);
        fixture.root().restoreFreeSpace();
        fixture.on(() -> LogFixture.append(again, last + 1, "with room"));
        fixture.persist(again);
        assertThat(mark(fixture)).isEqualTo(again.end());
    }

    /// When a segment was sealed stands in the same file. The mark does not wait for that: what rots above it
    /// is lost.
    @Test
    void the_durable_mark_advances_into_the_next_segment_on_a_nearly_full_disk() throws IOException {
        var fixture = new LogFixture(1);
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 5);
        fixture.persist(log);
        fixture.root().limitFreeSpace((1 << 16) - 1);
        while (log.end() <= LogFixture.SEGMENT_BYTES) {
            fixture.appendAll(log, 1, 0, 1);
            fixture.persist(log);
        }
        assertThat(fixture.failures).isEmpty();
        assertThat(mark(fixture)).isEqualTo(log.end());
    }

    @Test
    void segments_are_not_deleted_while_there_is_no_space_to_record_the_new_start() throws IOException {
        var fixture = new LogFixture(1);
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 200);
        fixture.persist(log);
        fixture.root().limitFreeSpace(0);
        fixture.on(() -> log.deleteBelow(2L * LogFixture.SEGMENT_BYTES));
        assertThat(log.startPosition()).isZero();
        fixture.root().restoreFreeSpace();
        fixture.on(() -> log.deleteBelow(2L * LogFixture.SEGMENT_BYTES));
        assertThat(log.startPosition()).isEqualTo(2L * LogFixture.SEGMENT_BYTES);
    }

    /// btrfs, ZFS: what is filled ahead is no room, and the mark cannot be written again.
    @Test
    void a_nearly_full_copy_on_write_disk_reports_no_room_before_an_append_begins() throws IOException {
        var fixture = new LogFixture(1);
        fixture.root().copyOnWrite();
        var log = fixture.format();
        fixture.appendAll(log, 1, 0, 5);
        fixture.persist(log);
        fixture.root().limitFreeSpace(4 * 512);
        fixture.on(() -> assertThat(log.hasRoom(DiskPurpose.LOG, 1)).isFalse());
        // What is no message is not asked for room.
        fixture.on(() -> LogFixture.append(log, 1, "progress"));
        fixture.persist(log);
        assertThat(fixture.failures).isEmpty();
        assertThat(log.persistedEnd()).isEqualTo(log.end());
        fixture.root().restoreFreeSpace();
        fixture.on(() -> assertThat(log.hasRoom(DiskPurpose.LOG, 1)).isTrue());
        fixture.appendAll(log, 1, 5, 6);
        fixture.persist(log);
        assertThat(mark(fixture)).isEqualTo(log.end());
    }
}
