// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static io.trijet.session.TestClient.shown;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The receives of a node that drains, and of a consumer that shuts down. Node 0 is the leader.
final class ReceiveAtDrainTest {
    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private final TestClient rival = new TestClient(cluster, 2, "rival");

    ReceiveAtDrainTest() throws IOException {}

    private static ReceiveMessageRequest polling(boolean isPush) {
        var request = isPush ? TestClient.receiving(TOPIC) : TestClient.receivingSimply(TOPIC);
        return request.setLongPollingTimeout(Times.duration(15_000)).build();
    }

    private RecordedCall beginWaiting(TestClient consumer, boolean isPush) {
        var call = consumer.begin(polling(isPush), Duration.ofSeconds(18));
        cluster.pass(Duration.ofMillis(100));
        return call;
    }

    private void drain(int node) {
        var isDrained = new AtomicBoolean();
        cluster.node(node).broker().drain(() -> isDrained.set(true));
        cluster.await(isDrained::get);
    }

    private static Code codeOf(RecordedCall receive) {
        assertThat(receive.isEnded()).isTrue();
        return receive.received(ReceiveMessageResponse.class)
                .getFirst()
                .getStatus()
                .getCode();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "0, false", "1, false"})
    void a_waiting_receive_is_answered_without_an_error_after_its_client_was_sent_away(int node, boolean isPush) {
        var receive = beginWaiting(new TestClient(cluster, node, "worker"), isPush);
        var wasSentAwayFirst = new AtomicBoolean();
        cluster.node(node).broker().departure().onSendAway(() -> wasSentAwayFirst.set(!receive.isEnded()));

        drain(node);

        assertThat(wasSentAwayFirst).isTrue();
        assertThat(codeOf(receive)).isEqualTo(Code.MESSAGE_NOT_FOUND);
        rival.send(1);
        assertThat(shown(rival.receive())).containsExactly("0/1");
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void messages_that_were_sent_just_before_stay_with_their_consumer(int node) {
        rival.send(1);
        var message = new TestClient(cluster, node, "worker").receive().getFirst();

        drain(node);

        assertThat(rival.receive(polling(true).toBuilder())).isEmpty();
        assertThat(new TestClient(cluster, 2, "worker").acknowledge(message)).isEqualTo(Code.OK);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_pop_that_is_not_committed_when_its_leader_drains_reaches_its_consumer(int node) {
        assertThat(rival.receive()).isEmpty();
        rival.send(1);
        long slowNanos = Duration.ofMillis(150).toNanos();
        for (int slow = 0; slow < 2; slow++) cluster.node(slow).machine().disk().fsyncTakes(slowNanos, slowNanos);
        var worker = new TestClient(cluster, node, "worker");
        var receive = worker.begin(polling(true), Duration.ofSeconds(18));
        cluster.await(() -> cluster.count(BrokerMetric.MESSAGES_OUT) == 1);
        var begun = cluster.now();

        drain(0);

        assertThat(shown(worker.messages(receive))).containsExactly("0/1");
        assertThat(cluster.now().minus(begun)).isLessThan(Duration.ofSeconds(3));
    }

    @Test
    void a_later_receive_is_rejected_at_once() {
        drain(1);

        assertThat(codeOf(beginWaiting(new TestClient(cluster, 1, "worker"), true)))
                .isEqualTo(Code.TOO_MANY_REQUESTS);
    }

    @Test
    void a_receive_without_a_leader_does_not_hold_up_the_drain() {
        beginWaiting(new TestClient(cluster, 1, "worker"), true);
        cluster.node(0).machine().kill();
        cluster.node(2).machine().kill();
        var begun = cluster.now();

        drain(1);

        assertThat(cluster.now().minus(begun)).isLessThan(Duration.ofSeconds(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_waiting_receive_of_a_consumer_that_shuts_down_takes_no_message(boolean isPush) {
        var worker = new TestClient(cluster, 1, "worker");
        var receive = beginWaiting(worker, isPush);

        worker.terminate();
        cluster.pass(Duration.ofMillis(100));
        rival.send(1);

        assertThat(codeOf(receive)).isEqualTo(Code.MESSAGE_NOT_FOUND);
        assertThat(shown(rival.receive())).containsExactly("0/1");
    }
}
