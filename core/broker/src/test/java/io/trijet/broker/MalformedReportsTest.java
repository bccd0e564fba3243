// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member's periodic report cannot be decoded.
final class MalformedReportsTest {
    @ParameterizedTest
    @ValueSource(strings = {"cluster disks", "cluster memory", "cluster retention"})
    void a_malformed_report_is_counted_and_the_node_keeps_serving(String channel) {
        var world = ConsumerWorld.of(ReplicationMode.SYNC, 2);
        var sender = world.node(1);

        sender.lane()
                .post(() -> sender.machine
                        .environment()
                        .network()
                        .send(world.node(0).machine.id(), channel, ConsumerWorld.bytes("?"), MemorySegment.NULL));
        world.settle();

        assertThat(world.node(0).count(BrokerMetric.REQUESTS_MALFORMED)).isOne();
        assertThat(world.send("T", 0, "m").code()).isZero();
    }
}
