// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queues of deleted topics go with their messages; their offsets are never given again.
final class DeletedQueuesTest {
    private static final IndexConfig TINY = new IndexConfig(10, 1 << 20);

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final List<IOException> failures = new ArrayList<>();
    /// The next record of the log these tests pretend to read.
    private long next;

    DeletedQueuesTest() {
        node.start();
    }

    private ConsumeQueues open(String shard) throws IOException {
        return ConsumeQueues.open(
                new StorageContext(node.disk().directory(shard), node.lane("a"), node.clock(), node.meter()),
                TINY,
                IndexMemory.standalone(),
                failures::add);
    }

    private ConsumeQueues open() throws IOException {
        return open("group-0");
    }

    /// A message in each of four queues, as a leader numbers them.
    private void send(ConsumeQueues queues, String topic) throws IOException {
        for (int queue = 0; queue < 4; queue++) {
            var key = new QueueKey(topic, queue);
            queues.append(key, queues.maxOffset(key), new QueueEntry(next, next + 32, 60, 0));
            queues.fedTo(next += 100);
        }
    }

    private void delete(ConsumeQueues queues, String topic) throws IOException {
        queues.starts().topicDeleted(topic, next);
        queues.fedTo(next += 100);
    }

    private void beginLogAt(ConsumeQueues queues, long start) throws IOException {
        queues.starts().logBegins(start, next);
        queues.fedTo(next += 100);
        world.runFor(Duration.ofSeconds(1).toNanos());
        queues.deleteBelow(start);
    }

    @Test
    void creating_and_deleting_topics_repeatedly_takes_bounded_memory() throws IOException {
        var queues = open();
        int max = 0;
        for (int round = 0; round < 3_000; round++) {
            send(queues, "topic-" + round);
            delete(queues, "topic-" + round);
            if (round % 10 == 9) beginLogAt(queues, next);
            assertThat(queues.maxOffsets()).hasSizeLessThanOrEqualTo(4 * 30);
            if (round == 2_000) max = queues.allRanges().size();
        }
        assertThat(queues.allRanges()).hasSizeLessThanOrEqualTo(max + 200).hasSizeLessThan(1024 + 200);
        assertThat(failures).isEmpty();
    }

    /// Members of earlier versions treat both topics alike, and a new leader must not assign lower offsets than
    /// they did.
    @Test
    void a_deleted_topic_raises_the_floors_at_the_same_record_whether_or_not_it_outlives_the_log() throws IOException {
        var plain = open("group-0");
        var kept = open("group-1");
        kept.starts().topicBegins("T", 0, next);
        for (var queues : List.of(plain, kept)) {
            send(queues, "T");
            delete(queues, "T");
            beginLogAt(queues, next);
            beginLogAt(queues, next);
        }

        assertThat(floors(kept)).contains(1L).isEqualTo(floors(plain));
    }

    @Test
    void the_messages_of_a_recreated_topic_raise_no_floor() throws IOException {
        var plain = open("group-0");
        var kept = open("group-1");
        kept.starts().topicBegins("T", 0, next);
        for (var queues : List.of(plain, kept)) {
            send(queues, "T");
            delete(queues, "T");
            beginLogAt(queues, next);
            beginLogAt(queues, next);
            send(queues, "T");
            beginLogAt(queues, next);
            beginLogAt(queues, next);
        }

        assertThat(floors(kept)).containsOnly(0L, 1L).isEqualTo(floors(plain));
        assertThat(kept.ranges()).hasSize(4);
    }

    private static List<Long> floors(ConsumeQueues queues) {
        return IntStream.range(0, 5_000)
                .mapToObj(id -> queues.maxOffset(new QueueKey("unused", id)))
                .toList();
    }

    @Test
    void a_recreated_topic_starts_above_all_of_its_former_offsets() throws IOException {
        var queues = open();
        for (int i = 0; i < 7; i++) send(queues, "T");
        delete(queues, "T");
        long deleted = next;
        send(queues, "other");
        beginLogAt(queues, deleted);
        assertThat(queues.maxOffsets()).containsKey(new QueueKey("T", 0));
        beginLogAt(queues, next);
        assertThat(queues.maxOffsets()).doesNotContainKey(new QueueKey("T", 0));
        queues.flush();
        node.cutPower();
        node.start();
        var again = open();
        for (int queue = 0; queue < 4; queue++) {
            assertThat(again.maxOffset(new QueueKey("T", queue))).isEqualTo(7);
            assertThat(again.minOffset(new QueueKey("T", queue))).isEqualTo(7);
        }
        send(again, "T");
        assertThat(again.get(new QueueKey("T", 2), 7)).isPresent();
        assertThat(again.mayBeWhole(new QueueKey("T", 2))).isTrue();
        assertThat(again.maxOffset(new QueueKey("T", 2))).isEqualTo(8);
    }

    @Test
    void a_recreated_topic_that_is_in_use_keeps_its_queues() throws IOException {
        var queues = open();
        send(queues, "T");
        delete(queues, "T");
        long deleted = next;
        beginLogAt(queues, deleted);
        send(queues, "T");
        beginLogAt(queues, deleted + 100);
        beginLogAt(queues, deleted + 100);
        assertThat(queues.maxOffset(new QueueKey("T", 0))).isEqualTo(2);
        assertThat(queues.get(new QueueKey("T", 0), 1)).isPresent();
    }

    @Test
    void a_recreated_topic_keeps_its_idle_queues_for_as_long_as_it_outlives_the_log() throws IOException {
        var queues = open();
        queues.starts().topicBegins("T", 0, next);
        var sizes = new ArrayList<Integer>();
        for (int round = 0; round < 3; round++) {
            delete(queues, "T");
            send(queues, "T");
            beginLogAt(queues, next);
            beginLogAt(queues, next);
            assertThat(queues.ranges()).hasSize(4);
            sizes.add(queues.allRanges().size());
        }
        assertThat(sizes).containsOnly(sizes.getFirst());

        queues.starts().topicBegins("T", TopicStarts.OF_THE_LOG, next);
        beginLogAt(queues, next);

        assertThat(queues.ranges()).isEmpty();
        assertThat(queues.deletedAt("T")).isZero();
    }

    @Test
    void a_reset_replica_knows_the_end_offsets_of_forgotten_queues() throws IOException {
        var queues = open();
        for (int i = 0; i < 5; i++) send(queues, "T");
        delete(queues, "T");
        beginLogAt(queues, next);
        beginLogAt(queues, next);
        var other = open("group-1");
        var ends = new TreeMap<QueueKey, Long>();
        queues.allRanges().forEach((key, range) -> ends.put(key, range.maxOffset()));
        other.resetTo(queues.position(), ends);
        assertThat(other.allRanges().keySet()).isEqualTo(queues.allRanges().keySet());
        assertThat(other.maxOffset(new QueueKey("T", 3))).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_replica_that_replays_the_log_below_its_checkpoint_has_the_same_floors(boolean isRecreated)
            throws IOException {
        var first = open();
        send(first, "T");
        delete(first, "T");
        long start = next;
        beginLogAt(first, start);
        if (isRecreated) send(first, "T");
        var ends = new TreeMap<QueueKey, Long>();
        first.allRanges().forEach((key, range) -> ends.put(key, range.maxOffset()));
        var other = open("group-1");
        other.resetTo(start, ends);

        other.starts().logBegins(start, start);

        assertThat(floors(other)).containsOnly(0L).isEqualTo(floors(first));
        assertThat(other.maxOffsets()).isEqualTo(first.maxOffsets());
        assertThat(other.deletedAt("T")).isEqualTo(first.deletedAt("T"));
    }

    @Test
    void a_log_start_that_replaces_a_truncated_one_raises_the_floors() throws IOException {
        var queues = open();
        send(queues, "T");
        delete(queues, "T");
        long cut = next;
        queues.starts().logBegins(100, cut + 1000);
        queues.fedTo(cut + 1100);
        queues.truncateAfter(cut);

        beginLogAt(queues, next);
        beginLogAt(queues, next);

        assertThat(floors(queues)).contains(1L);
    }

    @Test
    void a_follower_accepts_an_offset_jump_in_a_queue_that_the_leader_forgot_first() throws IOException {
        var queues = open();
        var key = new QueueKey("T", 0);
        for (int i = 0; i < 5; i++) send(queues, "T");
        queues.starts().logBegins(next, next);
        queues.append(key, 40, new QueueEntry(next, next + 32, 60, 0));
        queues.fedTo(next += 100);
        queues.flush();
        assertThat(queues.minOffset(key)).isEqualTo(40);
        assertThat(queues.maxOffset(key)).isEqualTo(41);
        node.kill();
        node.start();
        var again = open();
        assertThat(again.get(key, 40)).isPresent();
        assertThat(again.minOffset(key)).isEqualTo(40);
    }

    private static void assertShows(ConsumeQueues queues, long min, long max) throws IOException {
        var key = new QueueKey("T", 0);
        assertThat(queues.minOffset(key)).isEqualTo(min);
        assertThat(queues.maxOffset(key)).isEqualTo(max);
        assertThat(queues.ranges()).containsEntry(key, new QueueRange(min, max));
        if (min > 0) assertThat(queues.get(key, min - 1)).isEmpty();
        assertThat(queues.get(key, 0, 1000)).hasSize(min == 0 ? (int) max : 0);
        assertThat(queues.get(key, min, 1000)).hasSize((int) (max - min));
    }

    private ConsumeQueues openAgain() throws IOException {
        node.kill();
        node.start();
        return open();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 40})
    void a_recreated_topic_is_empty(int messages) throws IOException {
        var queues = open();
        for (int i = 0; i < messages; i++) send(queues, "T");
        assertThat(queues.isWhole(new QueueKey("T", 0))).isTrue();
        delete(queues, "T");
        assertShows(queues, messages, messages);
        for (int i = 0; i < 5; i++) send(queues, "T");
        assertShows(queues, messages, messages + 5);
        queues.flush();
        assertShows(queues, messages, messages + 5);
        var again = openAgain();
        assertShows(again, messages, messages + 5);
        assertThat(again.isWhole(new QueueKey("T", 0))).isTrue();
        again.deleteBelow(next - 100);
        assertThat(again.isWhole(new QueueKey("T", 0))).isFalse();
        assertThat(failures).isEmpty();
    }

    @Test
    void truncating_the_log_before_a_deletion_restores_the_topic() throws IOException {
        var queues = open();
        for (int i = 0; i < 30; i++) send(queues, "T");
        delete(queues, "T");
        for (int i = 0; i < 20; i++) send(queues, "T");
        long cut = next;
        delete(queues, "T");
        for (int i = 0; i < 10; i++) send(queues, "T");
        queues.flush();
        assertShows(queues, 50, 60);
        queues.truncateAfter(cut);
        assertShows(queues, 30, 50);
        queues.truncateAfter(25 * 400);
        assertShows(queues, 0, 25);
        next = queues.position();
        delete(queues, "T");
        assertShows(queues, 25, 25);
    }

    /// A replica is given a checkpoint, and finds messages from before it in its log.
    @Test
    void reindexing_a_deletion_hides_the_same_messages_again() throws IOException {
        var first = open();
        for (int i = 0; i < 10; i++) send(first, "T");
        delete(first, "T");
        send(first, "T");
        var ends = new TreeMap<QueueKey, Long>();
        first.allRanges().forEach((key, range) -> ends.put(key, range.maxOffset()));
        var other = open("group-1");
        other.resetTo(0, ends);
        next = 0;
        var key = new QueueKey("T", 0);
        for (int i = 0; i < 10; i++) {
            other.append(key, i, new QueueEntry(next, next + 32, 60, 0));
            other.fedTo(next += 400);
        }
        delete(other, "T");
        assertShows(other, 10, 10);
        other.append(key, 10, new QueueEntry(next, next + 32, 60, 0));
        other.fedTo(next += 400);
        assertShows(other, 10, 11);
        assertThat(other.allRanges().keySet()).isEqualTo(first.allRanges().keySet());
    }
}
