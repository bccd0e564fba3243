// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.Retention;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Retention passes damage that cannot be repaired, even if there is space to delete only one segment at a time.
final class DamagedLogRetentionTest {
    private static final long MIB = 1 << 20;

    private final ConsumerWorld world = ConsumerWorld.configured(
            ReplicationMode.SINGLE,
            1,
            settings -> settings.with(new Retention.Limits(Duration.ofMinutes(2), Long.MAX_VALUE, 85, 95)));
    private final ConsumerWorld.Node node = world.node(0);

    @Test
    void retention_passes_damage_at_the_start_of_a_segment() {
        assertExpiresWithDamageAt(MIB + 1);
    }

    @Test
    void retention_passes_damage_that_spans_two_segments() {
        assertExpiresWithDamageAt(MIB - 1, MIB + 1);
    }

    private void assertExpiresWithDamageAt(long... positions) {
        world.createTopic("K", 1, "+reserve.time=720");
        world.createTopic("T", 1, "");
        world.send("K", 0, "kept");
        for (int i = 0; i < 30; i++) world.send("T", 0, "x".repeat(340_000));
        world.world.runFor(5 * SECOND);
        var disk = node.machine().disk();
        disk.capacity(30 * MIB);
        disk.limitFreeSpace(8 * MIB - 200_000);
        var log = disk.directory("group-0").directory("log");
        for (long at : positions) log.rot(String.format("%020d", at - at % MIB), at % MIB, 1);

        world.world.runFor(240 * SECOND);

        assertThat(node.count(BrokerMetric.LOG_BYTES_DELETED)).isGreaterThanOrEqualTo(9 * MIB);
        var line = world.connect();
        world.heartbeat(node, line, "reader", "g", "K", "*");
        var pulled = world.ask(node, line, RequestCode.PULL_MESSAGE, ConsumerWorld.pull("g", "K", 0, 0));
        assertThat(ConsumerWorld.bodies(pulled)).containsExactly("kept");
    }
}
