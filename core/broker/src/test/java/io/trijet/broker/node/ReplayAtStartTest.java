// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.BrokerNode;
import io.trijet.broker.ConsumerWorld;
import io.trijet.replication.ReplicationMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A restarted node is in sync before it has replayed its log, but cannot serve until then.
final class ReplayAtStartTest {
    @ParameterizedTest
    @CsvSource({"1, false", "40, true"})
    void a_node_wants_no_leadership_while_it_replays_a_long_log(int messages, boolean isLong) {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.createTopic("T", 1);
        for (int i = 0; i < messages; i++) world.send("T", 0, "x".repeat(100_000));
        world.settle();
        var node = world.leader() == world.node(2) ? world.node(1) : world.node(2);
        var self = node.machine.id();
        node.kill();

        var detector = start(world, node).parts().detector();

        assertThat(world.world.runUntil(() -> detector.yields(self), SECOND)).isEqualTo(isLong);
        assertThat(world.world.runUntil(() -> !detector.yields(self), SECOND)).isTrue();
    }

    /// Returns before any later task of the node has run.
    private static BrokerNode start(ConsumerWorld world, ConsumerWorld.Node node) {
        var environment = node.machine.start();
        var started = new AtomicReference<BrokerNode>();
        node.lane().post(() -> {
            try {
                var broker = new BrokerNode(node.config, environment);
                broker.start();
                started.set(broker);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        world.world.runUntil(() -> started.get() != null, SECOND);
        return Objects.requireNonNull(started.get());
    }
}
