// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Frame;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Pending delayed messages have a budget, and cost no other message its place.
final class DelayedSpaceTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final String BODY = "x".repeat(300_000);

    private static ConsumerWorld world(Duration time, long bytes) {
        var world = ConsumerWorld.configured(ReplicationMode.SINGLE, 1, SmallLog.keeping(time, bytes));
        world.createTopic("T", 1);
        world.createTopic("later", 1);
        return world;
    }

    private static Frame delay(ConsumerWorld world, Duration time) {
        var line = world.connect();
        int send = world.postSend(world.leader(), line, "later", 0, BODY, SmallLog.delay(time.toMillis()));
        world.world.runUntil(() -> line.answer(send).isPresent(), SECOND);
        return line.answer(send).orElseThrow();
    }

    private static void delay(ConsumerWorld world, int count, Duration time) {
        for (int i = 0; i < count; i++) assertThat(delay(world, time).code()).isZero();
    }

    private static void assertComesToRest(ConsumerWorld world) {
        world.world.runFor(100 * SECOND);
        long copied = world.leader().count(BrokerMetric.DELAYED_COPIED);
        world.world.runFor(60 * SECOND);
        assertThat(world.leader().count(BrokerMetric.DELAYED_COPIED))
                .isPositive()
                .isEqualTo(copied);
    }

    @Test
    void delayed_messages_do_not_push_other_messages_out_of_a_size_limited_log() {
        var world = world(DAY, Long.MAX_VALUE);
        world.send("T", 0, "before");
        SmallLog.fill(world, 3);
        delay(world, 30, DAY);
        world.send("T", 0, "after");
        world.leader().restartWith(SmallLog.keeping(DAY, 4 << 20));
        world.world.runFor(60 * SECOND);
        assertThat(SmallLog.oldest(world, "T")).hasSize(2);
        assertThat(world.leader().count(BrokerMetric.DELAYED_COPIED)).isZero();
    }

    @Test
    void the_size_limit_still_applies_to_other_messages() {
        var world = world(DAY, 2 << 20);
        delay(world, 20, DAY);
        world.send("T", 0, "old");
        SmallLog.fill(world, 7);
        world.send("T", 0, "new");
        assertComesToRest(world);
        assertThat(SmallLog.oldest(world, "T")).map(ConsumerWorld::text).containsExactly("new");
    }

    @Test
    void an_idle_log_does_not_copy_its_delayed_messages_in_every_retention_period() {
        var world = world(Duration.ofSeconds(5), Long.MAX_VALUE);
        delay(world, 20, DAY);
        SmallLog.fill(world, 5);
        assertComesToRest(world);
    }

    @Test
    @Tag("limit:max-delayed-bytes")
    void above_the_budget_delayed_sends_are_rejected_and_retries_are_not() {
        var world = ConsumerWorld.single(limits -> limits.with(Limit.MAX_DELAYED_BYTES, 2L * BODY.length()));
        world.createTopic("later", 1);
        delay(world, 2, Duration.ofSeconds(10));
        world.settle();
        var rejected = delay(world, DAY);
        assertThat(rejected.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(rejected.remark()).contains("max-delayed-bytes = 600000");
        assertThat(world.leader().count(BrokerMetric.SENDS_REFUSED_DELAYED)).isOne();
        world.send("later", 0, "now");
        SmallLog.sendBack(world, SmallLog.oldest(world, "later").getFirst(), 0);
        world.world.runFor(10 * SECOND);
        delay(world, 1, DAY);
    }

    @Test
    @Tag("limit:max-delayed-bytes")
    void delayed_sends_are_rejected_on_a_disk_that_they_make_tight_and_nothing_is_deleted() {
        var world = world(DAY, Long.MAX_VALUE);
        world.send("T", 0, "oldest");
        SmallLog.fill(world, 10);
        delay(world, 20, DAY);
        shrinkDiskTo(world, 90);
        assertThat(delay(world, DAY).remark()).contains("pending delayed messages and retries take");
        world.send("T", 0, "newest");
        assertThat(SmallLog.oldest(world, "T")).hasSize(2);
    }

    @Test
    void they_are_copied_out_of_an_expired_segment_wherever_a_message_would_fit() {
        var world = world(Duration.ofMinutes(1), Long.MAX_VALUE);
        world.send("later", 0, "pending", SmallLog.delay(DAY.toMillis()));
        SmallLog.fill(world, 4);
        var disk = world.leader().machine().disk();
        disk.capacity(200 << 20);
        disk.limitFreeSpace(1_500_000);
        // The log measures the disk again only after a write.
        world.createTopic("other", 1);

        world.world.runFor(150 * SECOND);
        assertThat(world.leader().count(BrokerMetric.DELAYED_COPIED)).isPositive();
        assertThat(world.leader().count(BrokerMetric.LOG_BYTES_DELETED)).isPositive();
    }

    @Test
    void due_messages_are_delivered_on_a_disk_that_delayed_messages_have_filled() {
        var world = world(DAY, Long.MAX_VALUE);
        delay(world, 40, DAY);
        world.send("T", 0, "due", SmallLog.delay(10_000));
        var disk = world.leader().machine().disk();
        disk.capacity(100 << 20);
        disk.limitFreeSpace(4_800_000);
        world.world.runFor(15 * SECOND);
        assertThat(delay(world, Duration.ZERO).code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertThat(SmallLog.oldest(world, "T")).hasSize(1);
    }

    @Test
    void due_messages_that_do_not_fit_on_the_disk_wait_until_retention_is_lowered() {
        var world = world(DAY, Long.MAX_VALUE);
        world.send("T", 0, "oldest");
        SmallLog.fill(world, 45);
        delay(world, 50, Duration.ofSeconds(30));
        shrinkDiskTo(world, 94);
        world.world.runFor(60 * SECOND);
        assertThat(pendingCount(world)).isBetween(1L, 49L);
        assertThat(delay(world, Duration.ZERO).remark())
                .contains("delayed messages and retries take", "retention-size");
        assertThat(SmallLog.oldest(world, "T")).hasSize(1);

        world.leader().restartWith(SmallLog.keeping(DAY, 35 << 20));
        world.world.runFor(60 * SECOND);
        assertThat(pendingCount(world)).isZero();
        world.send("T", 0, "accepted");
    }

    @Test
    void a_log_of_only_delayed_messages_makes_room_for_their_delivery() {
        var world = world(DAY, Long.MAX_VALUE);
        delay(world, 24, Duration.ofSeconds(30));
        delay(world, 180, DAY);
        world.send("T", 0, "stays");
        shrinkDiskTo(world, 93);
        world.world.runFor(60 * SECOND);
        assertThat(pendingCount(world)).isEqualTo(180);
        assertThat(world.leader().count(BrokerMetric.DELAYED_COPIED)).isZero();
        assertThat(SmallLog.oldest(world, "later").getFirst().queueOffset()).isZero();
        world.send("T", 0, "accepted");
        assertThat(SmallLog.oldest(world, "T")).hasSize(2);
    }

    @Test
    void a_corrupt_delayed_message_blocks_neither_the_byte_count_nor_the_size_limit() {
        var world = world(DAY, Long.MAX_VALUE);
        world.send("T", 0, "old");
        SmallLog.fill(world, 8);
        world.send("later", 0, "DAMAGE-ME", SmallLog.delay(3_600_000));
        delay(world, 2, DAY);
        world.send("T", 0, "new");
        SmallLog.fill(world, 3);
        assertThat(world.leader().rot("DAMAGE-ME")).isTrue();
        world.leader().restartWith(SmallLog.keeping(DAY, 4 << 20));
        world.world.runFor(30 * SECOND);
        assertThat(SmallLog.oldest(world, "T")).map(ConsumerWorld::text).containsExactly("new");
        var meter = world.leader().machine().meter();
        long intactBytes = meter.gauge(BrokerMetric.DELAYED_PENDING_BYTES);
        assertThat(intactBytes).isGreaterThan(2L * BODY.length());

        assertThat(world.leader().rot("FAMAGE-ME")).as("flips the bit back").isTrue();
        world.world.runFor(5 * SECOND);
        assertThat(meter.gauge(BrokerMetric.DELAYED_PENDING_BYTES)).isGreaterThan(intactBytes);
    }

    @Test
    void a_due_message_that_is_repaired_on_a_full_disk_is_not_deleted_with_the_log() {
        var world = world(DAY, 2 << 20);
        world.send("later", 0, "DAMAGE-ME", SmallLog.delay(30_000));
        SmallLog.fill(world, 1);
        assertThat(world.leader().rot("DAMAGE-ME")).isTrue();
        SmallLog.fill(world, 4);
        var disk = world.leader().machine().disk();
        disk.capacity(1000 << 20);
        disk.limitFreeSpace(10 << 20);
        world.settle();
        assertThat(SmallLog.oldest(world, "later")).isEmpty();

        assertThat(world.leader().rot("FAMAGE-ME")).as("flips the bit back").isTrue();
        world.world.runFor(15 * SECOND);
        assertThat(world.leader().count(BrokerMetric.LOG_BYTES_DELETED)).isPositive();
        disk.restoreFreeSpace();
        world.world.runFor(10 * SECOND);
        assertThat(SmallLog.oldest(world, "later")).map(ConsumerWorld::text).containsExactly("DAMAGE-ME");
    }

    @Test
    void nothing_is_deleted_early_for_retries_that_would_be_kept() {
        var world = world(DAY, Long.MAX_VALUE);
        world.createTopic("audit", 1, "+reserve.time=48");
        world.createTopic("%RETRY%g", 1);
        world.send("T", 0, "oldest");
        for (int i = 0; i < 500; i++) world.send("%RETRY%g", 0, "x".repeat(100_000));
        shrinkDiskTo(world, 86);
        assertThat(SmallLog.oldest(world, "T")).hasSize(1);
    }

    private static long pendingCount(ConsumerWorld world) {
        return world.leader().machine().meter().gauge(BrokerMetric.DELAYED_PENDING);
    }

    private static void shrinkDiskTo(ConsumerWorld world, int usedPercent) {
        var disk = world.leader().machine().disk();
        disk.capacity((disk.capacity() - disk.usableBytes()) * 100 / usedPercent);
        world.world.runFor(30 * SECOND);
    }
}
