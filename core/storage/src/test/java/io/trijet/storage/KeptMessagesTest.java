// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import static io.trijet.storage.KeptFixture.QUEUES;
import static io.trijet.storage.KeptFixture.text;
import static io.trijet.storage.LogFixture.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.kept.KeptPoint;
import io.trijet.storage.kept.OpenKeptFiles;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.world.NodeDied;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Messages that outlive their segments.
final class KeptMessagesTest {
    private final KeptFixture test = new KeptFixture(1);

    KeptMessagesTest() throws IOException {}

    @Test
    void messages_outlive_their_segments_also_after_a_restart() throws IOException {
        for (int round = 1; round < 12; round++) {
            test.write(round * 40);
            test.deleteSegments(round);
            assertThat(test.log.startPosition()).isEqualTo((long) round * SEGMENT_BYTES);
            test.assertKeptFrom(0);
            assertThat(test.queues.minOffset(QUEUES.get(1))).isPositive();
        }
        test.fixture.powerCut();
        test.open();
        test.assertKeptFrom(0);
        assertThat(test.fixture.shard().directory("kept").names()).hasSizeBetween(3, 11);
        assertThat(test.fixture.failures).isEmpty();
    }

    @Test
    void a_record_that_is_not_kept_cannot_be_read_after_its_segment_is_deleted() throws IOException {
        test.write(100);
        var noise = test.queues.get(QUEUES.get(1), 0).orElseThrow();
        var audit = test.queues.get(QUEUES.get(0), 0).orElseThrow();
        test.deleteSegments(2);
        test.fixture.on(() -> {
            assertThat(test.log.holds(audit.position())).isTrue();
            assertThat(test.log.holds(noise.record())).isFalse();
            assertThatThrownBy(() -> test.read(noise)).isInstanceOf(CorruptRecordException.class);
            try (var view = test.log.peek(audit.position(), audit.size())) {
                assertThat(LogFixture.string(view.bytes())).isEqualTo(text(0));
            }
        });
    }

    @Test
    void kept_files_are_deleted_once_their_messages_have_expired() throws IOException {
        test.write(400);
        test.deleteSegments(8);
        var files = test.fixture.shard().directory("kept").names().size();
        var first = test.queues.get(QUEUES.get(0), 30).orElseThrow();
        test.fixture.on(() -> test.queues.starts().topicBegins("audit", first.record(), test.queues.position()));
        test.assertKeptFrom(120);
        test.deleteSegments(8);
        assertThat(test.fixture.shard().directory("kept").names()).hasSizeLessThan(files);
        test.assertKeptFrom(120);

        test.fixture.on(
                () -> test.queues.starts().topicBegins("audit", TopicStarts.OF_THE_LOG, test.queues.position()));
        test.deleteSegments(8);
        assertThat(test.fixture.shard().directory("kept").names()).isEmpty();
        assertThat(test.queues.minOffset(QUEUES.get(0))).isEqualTo(test.queues.firstInLog(QUEUES.get(0)));
    }

    /// Its topic may begin behind its last message and before the end of its file.
    @Test
    void expiry_of_kept_files_works_for_a_topic_start_at_any_position() throws IOException {
        test.write(400);
        test.deleteSegments(8);
        for (long start = 0; start < test.log.startPosition(); start += SEGMENT_BYTES / 7) {
            long begin = start;
            test.fixture.on(() -> test.queues.starts().topicBegins("audit", begin, test.queues.position()));
            test.deleteSegments(8);
        }
        assertThat(test.fixture.failures).isEmpty();
        assertThat(test.fixture.shard().directory("kept").names()).hasSizeLessThan(3);
    }

    /// The queues of a replica whose state comes from a leader know of no topic that is kept.
    @Test
    void retention_deletes_nothing_until_the_broker_state_is_loaded() throws IOException {
        test.write(400);
        test.deleteSegments(8);
        int files = test.fixture.shard().directory("kept").names().size();
        long start = test.log.startPosition();
        test.fixture.on(() -> {
            test.keeper.awaitState();
            test.queues.starts().topicBegins("audit", TopicStarts.OF_THE_LOG, test.queues.position());
        });
        test.deleteSegments(9);
        assertThat(test.log.startPosition()).isEqualTo(start);
        assertThat(test.fixture.shard().directory("kept").names()).hasSize(files);

        test.fixture.on(() -> test.queues.starts().topicBegins("audit", 0, test.queues.position()));
        test.fixture.on(test.keeper::forget);
        test.deleteSegments(9);
        assertThat(test.log.startPosition()).isGreaterThan(start);
        test.assertKeptFrom(0);
    }

    @Test
    void at_most_16_kept_files_are_open_at_once() throws IOException {
        test.write(1200);
        for (int segments = 1; segments < 40; segments++) test.deleteSegments(segments);
        assertThat(test.fixture.shard().directory("kept").names()).hasSizeGreaterThan(16);
        var queue = test.queues.get(QUEUES.get(0), 0, (int) test.queues.firstInLog(QUEUES.get(0)));
        test.fixture.powerCut();
        test.open();
        test.fixture.on(() -> assertThat(queue).allMatch(entry -> test.log.holds(entry.record())));
        assertThat(OpenKeptFiles.count(test.kept)).isEqualTo(16);
    }

    @Test
    void compaction_frees_the_space_of_an_expired_topic_in_shared_files() throws IOException {
        test.fixture.on(() -> test.queues.starts().topicBegins("logs", 0, 0));
        test.write(1200);
        for (int segments = 1; segments < 40; segments++) test.deleteSegments(segments);
        long before = keptBytes();
        long end = test.log.startPosition();
        test.fixture.on(() -> test.queues.starts().topicBegins("logs", end, test.queues.position()));
        for (int round = 0; round < 100; round++) test.deleteSegments(39);
        test.assertKeptFrom(0);
        assertThat(keptBytes()).isBetween(before / 3, before * 2 / 3);
    }

    private long keptBytes() {
        return test.fixture.meter().gauge(StorageMetric.KEPT_BYTES);
    }

    @Test
    void a_log_without_kept_topics_writes_no_kept_file() throws IOException {
        test.fixture.on(() -> test.queues.starts().topicBegins("audit", TopicStarts.OF_THE_LOG, 0));
        test.write(200);
        long calls = test.fixture.root().calls();
        test.fixture.on(() ->
                assertThat(test.keeper.isKeptBelow(SEGMENT_BYTES, () -> {})).isTrue());
        assertThat(test.fixture.root().calls()).isEqualTo(calls);
    }

    @Test
    void without_room_for_copies_the_log_stays() throws IOException {
        test.write(100);
        test.fixture.root().limitFreeSpace(0);
        test.deleteSegments(2);
        assertThat(test.log.startPosition()).isZero();
        assertThat(test.fixture.meter().count(StorageMetric.KEPT_PUT_OFF)).isPositive();
        test.fixture.root().restoreFreeSpace();
        test.deleteSegments(2);
        assertThat(test.log.startPosition()).isEqualTo(2L * SEGMENT_BYTES);
        test.assertKeptFrom(0);
    }

    @Test
    void a_finished_copy_still_frees_the_log_after_another_has_found_no_room() throws IOException {
        test.write(100);
        test.fixture.on(() -> test.keeper.isKeptBelow(2L * SEGMENT_BYTES, () -> {}));
        test.fixture.settle();
        // While the deletion searches for the queue starts, a replica asks for more than the disk can hold.
        test.fixture.root().limitFreeSpace(1 << 20);
        test.fixture.on(() -> test.keeper.isFetchableBelow(3L * SEGMENT_BYTES, true));
        test.fixture.settle();
        assertThat(test.fixture.meter().count(StorageMetric.KEPT_PUT_OFF)).isPositive();
        test.deleteSegments(2);
        assertThat(test.log.startPosition()).isEqualTo(2L * SEGMENT_BYTES);
        test.assertKeptFrom(0);
    }

    @Test
    void a_damaged_message_is_not_served_and_the_others_are() throws IOException {
        test.write(100);
        test.deleteSegments(2);
        var kept = test.fixture.shard().directory("kept");
        kept.rot(kept.names().getFirst(), 150, 1);
        test.fixture.on(() -> {
            var first = test.queues.get(QUEUES.get(0), 0).orElseThrow();
            assertThatThrownBy(() -> test.read(first)).isInstanceOf(CorruptRecordException.class);
            var second = test.queues.get(QUEUES.get(0), 1).orElseThrow();
            assertThat(test.read(second)).isEqualTo(text(4));
        });
        assertThat(test.fixture.meter().count(StorageMetric.KEPT_RECORDS_DAMAGED))
                .isEqualTo(1);
        test.write(200);
        test.deleteSegments(4);
        test.deleteSegments(4);
        assertThat(test.log.startPosition()).as("retention goes on").isEqualTo(4L * SEGMENT_BYTES);
    }

    /// The others kept it, and deleted it from their logs: the log cannot be repaired any more.
    @Test
    void a_message_that_is_corrupt_in_the_log_is_kept_by_fetching_another_members_file() throws IOException {
        var other = new KeptFixture(2);
        other.write(100);
        other.deleteSegments(2);
        test.write(100);
        var lost = test.queues.get(QUEUES.get(0), 3).orElseThrow();
        var segments = test.fixture.shard().directory("log");
        segments.rot(segments.names().getFirst(), lost.position(), 1);

        test.deleteSegments(2);
        assertThat(test.log.startPosition())
                .as("nothing is deleted before it is kept")
                .isZero();
        assertThat(test.takeFrom(other)).isTrue();
        test.deleteSegments(2);
        assertThat(test.log.startPosition()).isEqualTo(2L * SEGMENT_BYTES);
        test.assertKeptFrom(0);
        assertThat(test.takeFrom(other)).as("something is still lacking").isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4})
    void the_files_before_the_one_with_a_corrupt_message_are_fetched_too(int segment) throws IOException {
        var other = new KeptFixture(2);
        other.write(400);
        for (int count = 1; count <= 7; count++) other.deleteSegments(count);
        test.write(400);
        long start = (long) segment * SEGMENT_BYTES;
        var lost = test.queues.get(QUEUES.get(0), 0, 100).stream()
                .filter(entry -> entry.position() > start)
                .findFirst()
                .orElseThrow();
        var segments = test.fixture.shard().directory("log");
        segments.rot(segments.names().get(segment), lost.position() - start, 1);

        test.deleteSegments(7);
        assertThat(test.exchange.damaged().orElseThrow().from())
                .as("a gap would stay if the log were given up next")
                .isEqualTo(test.exchange.point().end());
        while (test.takeFrom(other)) test.deleteSegments(7);

        assertThat(test.log.startPosition()).isEqualTo(7L * SEGMENT_BYTES);
        test.assertKeptFrom(0);
    }

    /// It may lag: that the log begins there, and before it what is kept, are records that it has yet to read.
    @Test
    void a_member_with_outdated_topic_starts_serves_kept_files_once_it_has_the_new_starts() throws IOException {
        test.fixture.on(() -> test.queues.starts().topicBegins("audit", TopicStarts.OF_THE_LOG, 0));
        test.write(100);
        var ask = new KeptFetchRequest(KeptPoint.NOTHING, 2L * SEGMENT_BYTES, -1, 0);
        test.fixture.on(() ->
                assertThat(test.exchange.handleFetch(ask, 1000, false)).isEqualTo(new KeptFetchResponse.Whole(0)));
        test.fixture.on(() -> {
            test.queues.starts().topicBegins("audit", 0, test.queues.position());
            test.queues.starts().logBegins(ask.until(), test.queues.position());
            test.exchange.handleFetch(ask, 1000, false);
        });
        test.fixture.settle();
        test.fixture.on(() ->
                assertThat(test.exchange.handleFetch(ask, 1000, false)).isInstanceOf(KeptFetchResponse.Piece.class));
    }

    @Test
    void only_the_leader_serves_kept_messages_above_its_log_start() throws IOException {
        test.write(100);
        long position = 2L * SEGMENT_BYTES;
        for (boolean leads : new boolean[] {false, true}) {
            test.fixture.on(() ->
                    assertThat(test.keeper.isFetchableBelow(position, leads)).isFalse());
            test.fixture.settle();
            test.fixture.on(() ->
                    assertThat(test.keeper.isFetchableBelow(position, leads)).isEqualTo(leads));
        }
    }

    /// Else a new replica would begin anew because it asked another one.
    @Test
    void a_member_with_a_shorter_log_reports_a_fetch_beyond_its_end_as_complete() throws IOException {
        test.write(100);
        test.deleteSegments(2);
        var empty = new KeptFixture(2);
        var ask = new KeptFetchRequest(test.exchange.point(), 3L * SEGMENT_BYTES, -1, 0);
        empty.fixture.on(() ->
                assertThat(empty.exchange.handleFetch(ask, 1000, false)).isEqualTo(new KeptFetchResponse.Whole(0)));
    }

    @Test
    void a_damaged_index_entry_hides_only_its_own_message() throws IOException {
        test.write(100);
        test.deleteSegments(2);
        var kept = test.fixture.shard().directory("kept");
        var file = kept.names().getFirst();
        int table = new String(kept.bytes(file), StandardCharsets.ISO_8859_1).indexOf("\0\5audit");
        // Two entries before the table: of the second queue's last message but one.
        kept.rot(file, table - 30, 1);
        test.fixture.on(() -> {
            var queue = QUEUES.get(2);
            long last = test.queues.firstInLog(queue) - 1;
            assertThat(test.queues.get(queue, last - 1)).isEmpty();
            assertThat(test.queues.get(queue, 0, 100)).hasSize((int) last - 1);
            assertThat(test.read(test.queues.get(queue, last).orElseThrow())).isEqualTo(text((int) last * 4 + 2));
        });
        test.write(200);
        test.deleteSegments(4);
        test.deleteSegments(4);
        assertThat(test.log.startPosition()).as("retention goes on").isEqualTo(4L * SEGMENT_BYTES);
        test.fixture.on(() -> assertThat(
                        test.read(test.queues.get(QUEUES.get(2), 0).orElseThrow()))
                .isEqualTo(text(2)));
    }

    /// The process dies in each call that changes the disk.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothing_is_lost_wherever_the_process_dies(boolean isPowerCut) throws IOException {
        long calls = 1;
        for (int call = 0; call < calls; call++) {
            var test = new KeptFixture(call);
            test.write(90);
            test.deleteSegments(1);
            test.write(250);
            long before = test.fixture.root().calls();
            var node = test.fixture.node;
            if (call > 0) test.fixture.root().faults().crashAtCall(call - 1L, isPowerCut ? node::cutPower : node::kill);
            try {
                test.deleteSegments(5);
                if (call == 0) {
                    calls = test.fixture.root().calls() - before + 1;
                    node.kill();
                }
            } catch (NodeDied _) {
                // As ordered.
            }
            test.fixture.root().faults().clear();
            node.start();
            test.open();
            test.assertKeptFrom(0);
            test.deleteSegments(6);
            test.assertKeptFrom(0);
            assertThat(test.log.startPosition()).isEqualTo(6L * SEGMENT_BYTES);
        }
        assertThat(calls).isGreaterThan(20);
    }

    /// Once there are eight files they become one, and the process dies in each call of that.
    @Test
    void a_crash_at_any_point_of_merging_small_files_loses_no_message() throws IOException {
        long calls = 1;
        for (int call = 0; call < calls; call++) {
            var each = new KeptFixture(call, 16L * SEGMENT_BYTES);
            var kept = each.fixture.shard().directory("kept");
            each.write(700);
            int segments = 1;
            for (; kept.names().size() < 9; segments++) each.deleteSegments(segments);
            var node = each.fixture.node;
            long before = each.fixture.root().calls();
            if (call > 0) each.fixture.root().faults().crashAtCall(call - 1L, node::cutPower);
            try {
                each.deleteSegments(segments - 1);
                if (call == 0) {
                    calls = each.fixture.root().calls() - before + 1;
                    assertThat(kept.names()).hasSize(2);
                    each.assertKeptFrom(0);
                    node.kill();
                }
            } catch (NodeDied _) {
                // As ordered.
            }
            each.fixture.root().faults().clear();
            node.start();
            each.open();
            each.assertKeptFrom(0);
            each.deleteSegments(segments + 1);
            each.assertKeptFrom(0);
        }
        assertThat(calls).isGreaterThan(10);
    }
}
