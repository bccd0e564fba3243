// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.timer.SmallLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.ReplicationMode;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// With `flush = async` a power failure loses the log's tail, but nothing that was fsynced before.
final class UnsyncedTailTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(15);

    private final ConsumerWorld world =
            ConsumerWorld.configured(ReplicationMode.SINGLE, 1, SmallLog.keeping(HOUR, 4 << 20));
    private final ConsumerWorld.Node node = world.leader();

    @Test
    void a_timer_is_not_deleted_before_its_copy_is_fsynced() throws IOException {
        world.send("later", 0, "due", "TIMER_DELAY_MS\u000160000\u0002");
        SmallLog.fill(world, 3);
        restartWithRareFsyncs(1 << 20);
        assertThat(world.world.runUntil(() -> node.count(BrokerMetric.LOG_BYTES_DELETED) > 0, 30 * SECOND))
                .isTrue();

        loseUnsyncedTail();
        world.world.runFor(45 * SECOND);
        assertThat(SmallLog.oldest(world, "later")).map(ConsumerWorld::text).containsExactly("due");
    }

    @Test
    void a_checkpoint_of_the_fsynced_log_remains() throws IOException {
        SmallLog.fill(world, 7);
        assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isPositive();
        world.send("T", 0, "fsynced");
        restartWithRareFsyncs(64 << 20);
        for (int i = 0; i < 3; i++) {
            world.send("filler", 0, "x".repeat(300_000));
            world.settle();
        }

        loseUnsyncedTail();
        assertThat(SmallLog.oldest(world, "T")).map(ConsumerWorld::text).containsExactly("fsynced");
    }

    private void restartWithRareFsyncs(long logBytes) {
        var usual = node.config.settings().replication();
        var pace = usual.pace();
        var rare = new ReplicationConfig.Pace(
                pace.heartbeat(),
                pace.retransmit(),
                FLUSH_INTERVAL.multipliedBy(2),
                pace.promotion(),
                pace.drain(),
                pace.gather(),
                FLUSH_INTERVAL,
                pace.served(),
                pace.safeMark());
        var async = new ReplicationConfig(FlushMode.ASYNC, rare, usual.shipping(), usual.limits(), usual.elections());
        node.restartWith(settings -> SmallLog.keeping(HOUR, logBytes).apply(settings.with(async)));
        world.world.runUntil(node::leads, 5 * SECOND);
    }

    /// The worst case of `cutPower`, which lets a random part survive.
    private void loseUnsyncedTail() throws IOException {
        node.kill();
        var log = node.machine.disk().directory("group-0").directory("log");
        for (var name : log.names())
            log.replace(name, MemorySegment.ofArray(Arrays.copyOf(log.durableBytes(name), log.bytes(name).length)));
        node.start();
        world.settle();
    }
}
