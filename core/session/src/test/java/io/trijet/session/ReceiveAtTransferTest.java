// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.BROKER;
import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.NodeId;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A waiting receive follows a leadership transfer. If its node gave it up while the next leader still held it, that
/// leader would pop a message for nobody, which costs the message an attempt.
final class ReceiveAtTransferTest {
    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();

    ReceiveAtTransferTest() throws IOException {}

    /// The consumer is connected to the node that is so many after the leader.
    private RecordedCall receiveDuringTransfer(int afterLeader, long waitedMillis) {
        var view = cluster.node(0).broker().view().shards().getFirst().replication();
        int leader = Integer.parseInt(view.leader().orElseThrow().name().substring(1));
        var consumer = new TestClient(cluster, (leader + afterLeader) % 3, "consumer");
        consumer.receive();
        var request = TestClient.receiving(TOPIC).setLongPollingTimeout(Times.duration(15_000));
        var receive = consumer.begin(request.build(), Duration.ofSeconds(18));
        cluster.pass(Duration.ofMillis(waitedMillis));
        cluster.node(leader).broker().transfer(BROKER, new NodeId("n" + (leader + 2) % 3), _ -> {});
        return receive;
    }

    @ParameterizedTest
    @CsvSource({"0, 1400", "0, 10000", "1, 100", "1, 1400"})
    void a_receive_that_waits_through_a_transfer_gets_the_next_message(int afterLeader, long waitedMillis) {
        var receive = receiveDuringTransfer(afterLeader, waitedMillis);
        cluster.pass(Duration.ofMillis(1200));
        var producer = new TestClient(cluster, 0, "producer");

        producer.send(1);

        assertThat(TestClient.shown(producer.messages(receive))).containsExactly("0/1");
        assertThat(cluster.count(BrokerMetric.FORWARDED_UNKNOWN)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 14900", "1, 14900"})
    void a_receive_that_waits_through_a_transfer_ends_at_its_polling_timeout(int afterLeader, long waitedMillis) {
        var receive = receiveDuringTransfer(afterLeader, waitedMillis);

        cluster.pass(Duration.ofMillis(300));

        assertThat(receive.isEnded()).isTrue();
    }
}
