// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.admission.HealthChecks.Status;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.NameServerSettings;
import io.trijet.cluster.config.PublicAddress;
import io.trijet.replication.FeatureLevel;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Version 5 clients during an unfinished upgrade, when nodes do not relay. Each node leads one shard, and consumers
/// ask for that of n0.
final class StrandedCallersTest {
    private static final Optional<PublicAddress> BALANCER =
            Optional.of(new PublicAddress("mq.example.com", Optional.empty(), List.of(10_911, 11_011, 11_111)));

    private static SimulatedGrpcCluster cluster(Optional<PublicAddress> address) throws IOException {
        var cluster = new SimulatedGrpcCluster(
                List.of("broker-a", "broker-b", "broker-c"),
                FeatureLevel.ACCOUNTS - 1,
                settings -> settings.with(new NameServerSettings(false, "", address)));
        cluster.await(() -> IntStream.range(0, 3)
                .allMatch(i ->
                        cluster.node(i).broker().parts().routes().leads().of(i).isHere()));
        cluster.pass(Duration.ofSeconds(2));
        cluster.createTopic(TOPIC, 1, "");
        cluster.createGroup(TestClient.GROUP, "{}");
        return cluster;
    }

    private static TestClient waitingConsumer(SimulatedGrpcCluster cluster, int node, boolean isPush) {
        var consumer = new TestClient(cluster, node, "consumer" + node);
        var request = isPush ? TestClient.receiving(TOPIC) : TestClient.receivingSimply(TOPIC);
        consumer.begin(request.setLongPollingTimeout(Times.duration(20_000)).build(), Duration.ofSeconds(23));
        cluster.pass(Duration.ofMillis(500));
        return consumer;
    }

    private static List<Status> health(SimulatedGrpcCluster cluster) {
        return IntStream.range(0, 3)
                .mapToObj(i -> cluster.node(i).broker().health().clients().status())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_consumer_is_sent_to_the_node_that_reaches_all_leaders(boolean isPush) throws IOException {
        var cluster = cluster(BALANCER);
        var served = waitingConsumer(cluster, 1, isPush);
        var stranded = waitingConsumer(cluster, 2, isPush);

        cluster.cutLink(0, 2);
        cluster.pass(Duration.ofSeconds(8));

        assertThat(health(cluster)).containsExactly(Status.AVOIDED, Status.UP, Status.AVOIDED);
        assertThat(stranded.connection().isClosed()).isTrue();
        assertThat(served.connection().isClosed()).isFalse();
        assertThat(cluster.count(BrokerMetric.CLIENTS_STRANDED)).isOne();
    }

    @Test
    void without_a_load_balancer_a_consumer_cut_off_from_the_leader_is_not_disconnected() throws IOException {
        var cluster = cluster(Optional.empty());
        var consumer = waitingConsumer(cluster, 2, true);

        cluster.cutLink(0, 2);
        cluster.pass(Duration.ofSeconds(15));

        assertThat(consumer.connection().isClosed()).isFalse();
    }

    @Test
    void unordered_sends_skip_a_shard_whose_leader_is_lost() throws IOException {
        var cluster = cluster(Optional.empty());
        cluster.cutLink(0, 2);
        cluster.pass(Duration.ofSeconds(5));

        new TestClient(cluster, 2, "producer").send(6);

        assertThat(new TestClient(cluster, 1, "consumer").receive()).isEmpty();
    }
}
