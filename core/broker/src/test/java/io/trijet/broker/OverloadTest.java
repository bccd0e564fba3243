// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.overload.InFlightLimit;
import io.trijet.environment.Tuning;
import io.trijet.protocol.Frame;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A producer offers much more than slow disks can take, to the leader (node 0) or to a node that forwards.
final class OverloadTest {
    private static final MemorySegment BODY = TestClient.bytes("x");
    private static final long FSYNC_NANOS = Duration.ofMillis(150).toNanos();

    private final TestCluster cluster = FloodingClient.cluster(2 << 20);

    private FloodingClient connect(int number) {
        cluster.nodes.forEach(node -> node.machine.disk().fsyncTakes(FSYNC_NANOS, FSYNC_NANOS));
        var environment = cluster.node(number).machine.environment();
        var limit = new InFlightLimit(environment.clock(), environment.memory(), Tuning.STANDARD);
        return new FloodingClient(cluster.node(number), TestCluster.SHARD, Optional.of(limit.newWindow()));
    }

    private void offer(FloodingClient client, int seconds, int flag) {
        for (int step = 0; step < 20 * seconds; step++) {
            client.send(200, BODY, flag);
            cluster.pass(Duration.ofMillis(50));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("limit:max-send-wait")
    void under_lasting_overload_sends_are_acknowledged_in_time_or_busy_and_not_stored(int node) {
        var flood = connect(node);
        offer(flood, 2, 0);
        int atFirst = flood.acknowledged;
        offer(flood, 4, 0);
        int untilSteady = flood.acknowledged;
        int lateUntilSteady = flood.acknowledgedLate;
        offer(flood, 2, 0);

        assertThat(flood.acknowledged - untilSteady).isGreaterThanOrEqualTo(atFirst * 8 / 10);
        assertThat(new TestClient(cluster, cluster.node(node))
                        .sendMessage(FloodingClient.TOPIC, "polite")
                        .code())
                .isZero();
        cluster.until(flood::isAnswered);
        assertThat(flood.acknowledgedLate).isEqualTo(lateUntilSteady);
        assertThat(flood.closes).isEmpty();
        assertThat(flood.busy).isNotEmpty().allMatch(why -> why.contains("max-send-wait"));
        assertThat(cluster.node(node).count(BrokerMetric.SENDS_SHED)).isEqualTo(flood.busy.size());
        assertThat(FloodingClient.stored(cluster)).isEqualTo(flood.acknowledged + 1);
        assertThat(flood.isIdle()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void one_way_sends_are_slowed_and_all_stored(int node) {
        var flood = connect(node);
        offer(flood, 2, Frame.ONE_WAY);
        cluster.pass(Duration.ofSeconds(2));
        assertThat(flood.isIdle()).isFalse();

        cluster.until(flood::isIdle);

        assertThat(FloodingClient.stored(cluster)).isEqualTo(8_000);
    }

    @ParameterizedTest
    @CsvSource({"473, true", "472, false"})
    void one_way_sends_are_dropped_and_counted_only_if_their_client_would_hang(int version, boolean drops) {
        var flood = connect(0);
        flood.version = version;
        flood.opaqueStep = 64;

        offer(flood, 1, Frame.ONE_WAY);
        cluster.until(flood::isIdle);

        long dropped = cluster.node(0).count(BrokerMetric.SENDS_REFUSED_ONE_WAY);
        assertThat(dropped > 0).isEqualTo(drops);
        assertThat(FloodingClient.stored(cluster) + dropped).isEqualTo(4_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void one_way_sends_that_a_full_leader_rejects_are_counted_where_they_arrived(int node) {
        var oneWay = connect(node);
        var others = new FloodingClient(cluster.node(0), TestCluster.SHARD, Optional.empty());
        others.send(1_000, BODY, 0);

        oneWay.send(20, BODY, Frame.ONE_WAY);
        cluster.until(() -> others.isAnswered() && oneWay.isIdle());

        assertThat(FloodingClient.stored(cluster)).isEqualTo(others.acknowledged);
        assertThat(cluster.node(node).count(BrokerMetric.SENDS_REFUSED_ONE_WAY)).isEqualTo(20);
        assertThat(cluster.node(1 - node).count(BrokerMetric.SENDS_REFUSED_ONE_WAY))
                .isZero();
    }

    @Test
    void a_throttled_connection_is_released_when_the_leader_dies() {
        var flood = connect(1);
        offer(flood, 1, 0);

        cluster.node(0).kill();

        cluster.until(flood::isAnswered);
        assertThat(flood.closes).isNotEmpty();
        assertThat(flood.isIdle()).isTrue();
    }
}
