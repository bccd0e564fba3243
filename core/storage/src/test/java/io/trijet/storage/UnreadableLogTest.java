// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Sectors of the log that the medium cannot give back: damage like any other, to whoever meets them first.
final class UnreadableLogTest {
    private static final int SECTOR = 512;
    private static final int MESSAGES = 60;

    private final LogFixture fixture = new LogFixture(1);
    private final List<Long> positions = new ArrayList<>();
    private CommitLog log;
    private byte[] whole;

    UnreadableLogTest() throws IOException {
        log = fixture.format();
        fixture.on(() -> {
            for (int i = 0; i < MESSAGES; i++) positions.add(LogFixture.append(log, 1, LogFixture.text(i)));
        });
        fixture.persist(log);
        whole = LogFixture.bytes(log);
    }

    private void spoil(long position) {
        long start = position - position % LogFixture.SEGMENT_BYTES;
        fixture.segments().makeUnreadable(Segment.name(start), position - start);
    }

    private void repairAll() throws IOException {
        for (var corruptRange : List.copyOf(log.corruptRanges())) {
            var original =
                    MemorySegment.ofArray(whole).asSlice(corruptRange.before().position(), corruptRange.bytes());
            fixture.on(() -> assertThat(log.repair(corruptRange, original)).isTrue());
            fixture.settle();
        }
        assertThat(log.corruptRanges()).isEmpty();
        assertThat(LogFixture.bytes(log)).isEqualTo(whole);
    }

    @Test
    void a_message_in_an_unreadable_sector_is_not_served_and_comes_back_in_its_place() throws IOException {
        long record = positions.get(30);
        int length = LogFixture.text(30).length();
        spoil(record + 40);
        fixture.on(log::startScrubbing);
        assertThatThrownBy(() -> log.read(record, record + RecordLayout.HEADER_BYTES, length))
                .isInstanceOf(CorruptRecordException.class)
                .hasMessageContaining("cannot read");
        fixture.world.runFor(Duration.ofMillis(100).toNanos());
        assertThat(log.corruptRanges()).hasSize(1);
        assertThat(fixture.meter().count(StorageMetric.DAMAGED_RECORDS_FOUND)).isEqualTo(1);
        repairAll();
        assertThat(fixture.failures).isEmpty();
        fixture.powerCut();
        assertThat(LogFixture.bytes(fixture.open())).isEqualTo(whole);
    }

    /// Zeros in its place would have the right checksum.
    @Test
    void an_unreadable_sector_in_the_zeros_that_fill_a_segment_is_found() throws IOException {
        appendWhatDoesNotFit();
        fixture.on(() -> log.append(RecordKind.MESSAGES, 1, 1700, (target, _) -> target.fill((byte) 7)));
        long padding = log.end();
        appendWhatDoesNotFit();
        fixture.persist(log);
        whole = LogFixture.bytes(log);
        spoil(padding + 2 * SECTOR);
        fixture.on(log::startScrubbing);
        fixture.world.runFor(Duration.ofMinutes(3).toNanos());
        assertThat(log.corruptRanges()).hasSize(1);
        repairAll();
        assertThat(fixture.failures).isEmpty();
    }

    private void appendWhatDoesNotFit() throws IOException {
        int left = LogFixture.SEGMENT_BYTES - (int) (log.end() % LogFixture.SEGMENT_BYTES);
        fixture.on(() -> log.append(RecordKind.MESSAGES, 1, left, (target, _) -> target.fill((byte) 7)));
    }

    @Test
    void damage_that_is_read_again_and_again_is_noted_on_the_disk_once_for_each_segment() throws IOException {
        spoil(positions.getLast());
        for (int number = 0; number < MESSAGES; number += 10) spoil(positions.get(number) + 40);
        readAll();
        long before = fixture.root().calls();
        for (int i = 0; i < 100; i++) readAll();
        assertThat(fixture.root().calls()).isEqualTo(before);
        assertThat(fixture.failures).isEmpty();
    }

    private void readAll() {
        for (int number = MESSAGES - 1; number >= 0; number--) {
            long record = positions.get(number);
            int length = LogFixture.text(number).length();
            try (var view = log.read(record, record + RecordLayout.HEADER_BYTES, length)) {
                assertThat(LogFixture.string(view.bytes())).isEqualTo(LogFixture.text(number));
            } catch (CorruptRecordException _) {
                // Some of them are.
            }
        }
        fixture.world.runFor(1);
    }

    @Test
    void a_view_ends_before_a_record_that_cannot_be_read() throws IOException {
        long bad = positions.get(5) + RecordLayout.HEADER_BYTES;
        spoil(bad);
        long firstLost = positions.stream()
                .filter(position -> position + SECTOR > bad - bad % SECTOR)
                .filter(position -> end(position) > bad - bad % SECTOR)
                .findFirst()
                .orElseThrow();
        try (var view = log.view(0, 1 << 20)) {
            assertThat(view.bytes().byteSize()).isEqualTo(firstLost);
        }
        assertThatThrownBy(() -> log.view(firstLost, 1 << 20)).isInstanceOf(CorruptRecordException.class);
        try (var peek = log.peek(0, 1 << 20)) {
            assertThat(peek.bytes().byteSize()).isEqualTo(bad - bad % SECTOR);
        }
    }

    private long end(long position) {
        int next = positions.indexOf(position) + 1;
        return next < positions.size() ? positions.get(next) : log.end();
    }

    @Test
    void a_start_finds_every_unreadable_sector_of_the_youngest_segment_and_all_can_be_repaired() throws IOException {
        long last = log.end() - log.end() % LogFixture.SEGMENT_BYTES;
        for (long sector = last; sector < log.end(); sector += SECTOR) {
            var test = new UnreadableLogTest();
            test.fixture.kill();
            test.spoil(sector);
            assertThatThrownBy(test.fixture::open)
                    .as("sector at %d, nobody to ask", sector)
                    .isInstanceOf(DamagedLogException.class);
            test.log = test.fixture.open(LogFixture.TINY, DamagePolicy.REPAIR);
            assertThat(test.log.corruptRanges()).as("sector at %d", sector).hasSize(1);
            test.repairAll();
            test.fixture.appendAll(test.log, 1, MESSAGES, MESSAGES + 5);
            test.fixture.persist(test.log);
            test.fixture.powerCut();
            assertThat(LogFixture.texts(test.fixture.open())).isEqualTo(LogFixture.texts(0, MESSAGES + 5));
        }
    }

    @Test
    void a_sound_record_before_an_unreadable_sector_can_be_read() throws IOException {
        spoil(3 * SECTOR);
        long record = positions.get(1);
        fixture.on(() -> {
            assertThat(log.pointAt(record).position()).isEqualTo(record);
            try (var view = log.read(record, record + RecordLayout.HEADER_BYTES, 4)) {
                assertThat(LogFixture.text(2)).startsWith(LogFixture.string(view.bytes()));
            }
        });
    }

    @Test
    void an_abandoned_repair_truncates_the_log_before_the_unreadable_sector() throws IOException {
        long last = log.end() - log.end() % LogFixture.SEGMENT_BYTES;
        for (long sector = last; sector < log.end(); sector += SECTOR) {
            var test = new UnreadableLogTest();
            test.fixture.on(() -> test.log.abandonRepair(0));
            test.fixture.kill();
            test.spoil(sector);
            var log = test.fixture.open(LogFixture.TINY, DamagePolicy.REPAIR);
            assertThat(log.end()).as("sector at %d", sector).isLessThan(sector + SECTOR);
            int kept = LogFixture.texts(log).size();
            test.fixture.appendAll(log, 1, kept, MESSAGES);
            test.fixture.persist(log);
            assertThat(LogFixture.bytes(log)).isEqualTo(whole);
        }
    }
}
