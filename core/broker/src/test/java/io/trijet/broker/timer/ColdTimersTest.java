// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import static io.trijet.broker.ConsumerWorld.MILLI;
import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.world.SimulatedPageCache;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Delayed messages that are not in the page cache. The simulated disk fails a test in which a lane waits for it.
final class ColdTimersTest {
    private static final String HOUR = SmallLog.delay(3_600_000);

    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.RAFT, 3, SmallLog.keeping(Duration.ofDays(1), 2 << 20));

    ColdTimersTest() {
        world.createTopic("T", 1);
    }

    private static SimulatedPageCache evict(ConsumerWorld.Node node, long readNanos) {
        var cache = node.machine.disk().pageCache();
        cache.coldReadTakes(readNanos);
        cache.evictAll();
        return cache;
    }

    private ConsumerWorld.Node follower() {
        return world.node(world.node(0).leads() ? 1 : 0);
    }

    private void transferTo(ConsumerWorld.Node next) {
        world.leader().broker().transfer(ConsumerWorld.SHARD, next.machine.id(), _ -> {});
        world.world.runFor(10 * SECOND);
        assertThat(next.leads()).isTrue();
    }

    /// Sends 30 messages with the same due time, and runs until just before it.
    private List<String> sendAlmostDue() {
        long dueMillis = world.leader().machine.clock().wallMillis() + 5000;
        long dueNanos = world.world.nanos() + 5 * SECOND;
        var bodies = IntStream.range(0, 30).mapToObj(i -> i + "x".repeat(2000)).toList();
        for (var body : bodies) world.send("T", 0, body, "TIMER_DELIVER_MS\u0001" + dueMillis + "\u0002");
        world.world.runUntil(dueNanos - 10 * MILLI);
        return bodies;
    }

    private List<String> delivered() {
        return SmallLog.oldest(world, "T").stream().map(ConsumerWorld::text).toList();
    }

    private void recall(Frame sent) {
        var handle = Objects.requireNonNull(sent.fields().get("recallHandle"));
        var fields = Fields.of("producerGroup", "p", "topic", "T", "recallHandle", handle);
        assertThat(world.ask(world.leader(), world.connect(), RequestCode.RECALL_MESSAGE, fields)
                        .code())
                .isZero();
    }

    private long pendingBytes() {
        world.settle();
        return world.leader().machine.meter().gauge(BrokerMetric.DELAYED_PENDING_BYTES);
    }

    @Test
    void due_messages_are_loaded_in_parallel_and_delivered_in_order() {
        var bodies = sendAlmostDue();
        var cache = evict(world.leader(), 10 * MILLI);
        world.world.runUntil(() -> world.leader().count(BrokerMetric.DELAYED_DELIVERED) > 0, SECOND);
        assertThat(cache.loadCount()).isGreaterThanOrEqualTo(bodies.size());
        world.settle();
        assertThat(delivered()).isEqualTo(bodies);
    }

    @Test
    void large_messages_that_are_due_together_are_delivered_in_several_steps() {
        var large = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, settings -> settings);
        var node = large.leader();
        var due = "TIMER_DELIVER_MS\u0001" + (node.machine.clock().wallMillis() + 5000) + "\u0002";
        for (int i = 0; i < 32; i++) large.send("T", 0, "x".repeat(600_000), due);
        large.world.runUntil(() -> node.count(BrokerMetric.DELAYED_DELIVERED) > 0, 10 * SECOND);
        assertThat(node.count(BrokerMetric.DELAYED_DELIVERED)).isBetween(1L, 2L);
        large.settle();
        assertThat(node.count(BrokerMetric.DELAYED_DELIVERED)).isEqualTo(32);
    }

    @Test
    void large_messages_of_a_deleted_topic_are_cancelled_in_several_steps() {
        var large = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, settings -> settings);
        var node = large.leader();
        var due = "TIMER_DELIVER_MS\u0001" + (node.machine.clock().wallMillis() + 5000) + "\u0002";
        for (int i = 0; i < 10; i++) large.send("T", 0, "x".repeat(600_000), due);
        var deleted = large.ask(node, large.connect(), RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T"));
        assertThat(deleted.code()).isZero();
        large.world.runUntil(() -> node.count(BrokerMetric.DELAYED_DELIVERED) > 0, 10 * SECOND);
        assertThat(node.count(BrokerMetric.DELAYED_DELIVERED)).isBetween(1L, 2L);
        large.settle();
        assertThat(node.count(BrokerMetric.DELAYED_DELIVERED)).isEqualTo(10);
    }

    @Test
    void a_cached_message_does_not_overtake_a_cold_one_with_the_same_due_time() {
        var due = "TIMER_DELIVER_MS\u0001" + (world.leader().machine.clock().wallMillis() + 10_000) + "\u0002";
        world.send("T", 0, "cold", due);
        world.send("T", 0, "x".repeat(10_000), HOUR);
        world.settle();
        evict(world.leader(), MILLI);
        world.send("T", 0, "x".repeat(10_000), HOUR);
        world.send("T", 0, "cached", due);
        world.world.runFor(12 * SECOND);
        assertThat(delivered()).containsExactly("cold", "cached");
    }

    @Test
    void a_returning_leader_does_not_deliver_what_it_was_loading() {
        var bodies = sendAlmostDue();
        var first = world.leader();
        evict(first, 300 * MILLI);
        world.world.runFor(20 * MILLI);
        first.machine.disk().pageCache().coldReadTakes(0);
        transferTo(follower());
        transferTo(first);
        assertThat(first.count(BrokerMetric.DELAYED_DELIVERED)).isZero();
        assertThat(delivered()).isEqualTo(bodies);
    }

    @Test
    void every_replica_subtracts_recalled_messages_from_its_tally() {
        world.send("T", 0, "stays", HOUR);
        long bytes = pendingBytes();
        var sent = Stream.generate(() -> world.send("T", 0, "x".repeat(2000), HOUR))
                .limit(25)
                .toList();
        world.settle();
        evict(world.leader(), MILLI);
        evict(follower(), 100 * MILLI);
        sent.forEach(this::recall);
        assertThat(pendingBytes()).isEqualTo(bytes);
        transferTo(follower());
        assertThat(pendingBytes()).isEqualTo(bytes);
    }

    @Test
    void a_recalled_message_that_read_ahead_has_cached_is_subtracted_once() {
        world.send("T", 0, "stays", HOUR);
        long bytes = pendingBytes();
        var first = world.send("T", 0, "x".repeat(5000), SmallLog.delay(200_000));
        var middle = world.send("T", 0, "middle", SmallLog.delay(100_000));
        var last = world.send("T", 0, "last", SmallLog.delay(300_000));
        world.send("T", 0, "x".repeat(10_000));
        world.settle();
        evict(follower(), 100 * MILLI);

        // Loading the middle message also caches the last, but not the first.
        List.of(middle, first, last).forEach(this::recall);
        transferTo(follower());
        assertThat(pendingBytes()).isEqualTo(bytes);
    }

    @Test
    void a_count_from_a_cold_disk_is_exact_although_messages_are_delivered_meanwhile() {
        for (int i = 0; i < 50; i++) world.send("T", 0, "x".repeat(20_000), HOUR);
        long bytes = pendingBytes();
        for (int i = 0; i < 100; i++) world.send("T", 0, "x".repeat(2000), SmallLog.delay(2000 + 20L * i));
        var restarted = follower();
        restarted.machine.disk().pageCache().coldReadTakes(10 * MILLI);
        restarted.kill();
        restarted.start();
        for (int i = 0; i < 50; i++) {
            evict(restarted, 20 * MILLI);
            world.world.runFor(100 * MILLI);
        }
        world.settle();
        transferTo(restarted);
        assertThat(pendingBytes()).isEqualTo(bytes);
    }

    @Test
    void cold_messages_are_copied_before_their_segment_is_deleted() {
        for (int i = 0; i < 30; i++) world.send("T", 0, "x".repeat(2000), SmallLog.delay(60_000));
        evict(world.leader(), MILLI);
        SmallLog.fill(world, 5);
        assertThat(world.leader().count(BrokerMetric.DELAYED_COPIED)).isGreaterThanOrEqualTo(30);
        world.world.runFor(45 * SECOND);
        assertThat(delivered()).hasSize(30);
    }
}
