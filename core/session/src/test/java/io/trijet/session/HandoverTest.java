// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static io.trijet.session.TestClient.GROUP;
import static io.trijet.session.TestClient.shown;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.name.Language;
import io.trijet.replication.FeatureLevel;
import io.trijet.session.call.Times;
import io.trijet.shard.request.InternalConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Popped messages that reach nobody come back soon as the same attempt, and those that arrive stay with their
/// consumer. Node 0 is the leader, and a rival consumer is connected to node 2.
final class HandoverTest {
    private static final Duration MOMENT = Duration.ofMillis(50);

    enum Kind {
        PUSH,
        ORDERED,
        SIMPLE
    }

    private SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private TestClient rival = new TestClient(cluster, 2, "rival");

    HandoverTest() throws IOException {}

    /// Creates a group without retries, so that an attempt that counts wrongly would make a dead letter.
    private ReceiveMessageRequest.Builder join(Kind kind) {
        cluster.createGroup(GROUP, "{\"retryMaxTimes\":0,\"consumeMessageOrderly\":" + (kind == Kind.ORDERED) + "}");
        assertThat(rival.receive()).isEmpty();
        return kind == Kind.SIMPLE
                ? TestClient.receivingSimply(TOPIC).setInvisibleDuration(Times.duration(60_000))
                : TestClient.receiving(TOPIC).setAttemptId("first");
    }

    private RecordedCall beginWaiting(TestClient consumer, ReceiveMessageRequest.Builder request) {
        var call = consumer.begin(
                request.setLongPollingTimeout(Times.duration(5000)).build(), Duration.ofSeconds(8));
        cluster.pass(MOMENT);
        return call;
    }

    /// Returns the first messages that the rival gets within that time.
    private List<String> rivalGets(int seconds) {
        return shown(rival.receive(TestClient.receiving(TOPIC).setLongPollingTimeout(Times.duration(1000L * seconds))));
    }

    @ParameterizedTest
    @CsvSource({
        "PUSH, 0, true",
        "PUSH, 1, false",
        "ORDERED, 0, false",
        "ORDERED, 1, true",
        "SIMPLE, 0, true",
        "SIMPLE, 1, false"
    })
    void messages_come_back_if_their_node_dies_or_hangs_with_the_response(Kind kind, int node, boolean isKilled) {
        var request = join(kind);
        rival.send(3);
        assertThat(new TestClient(cluster, node, "worker").receive(request)).hasSize(3);

        if (isKilled) cluster.node(node).machine().kill();
        else cluster.node(node).machine().pause();

        assertThat(rivalGets(6)).containsExactly("0/1", "1/1", "2/1");
    }

    @ParameterizedTest
    @EnumSource
    void messages_stay_with_their_consumer_if_the_leader_hangs_before_their_confirmation(Kind kind) {
        var request = join(kind);
        rival.send(1);
        var worker = new TestClient(cluster, 1, "worker").withStream();
        var message = worker.receive(request).getFirst();

        cluster.node(0).machine().pause();

        for (int i = 0; i < 3; i++) assertThat(rivalGets(15)).isEmpty();
        assertThat(worker.acknowledge(message)).isEqualTo(Code.OK);
    }

    @ParameterizedTest
    @EnumSource
    void confirmed_messages_stay_with_their_consumer_if_their_node_dies(Kind kind) {
        var request = join(kind);
        rival.send(1);
        var message = new TestClient(cluster, 0, "worker").receive(request).getFirst();
        cluster.pass(Duration.ofMillis(200));

        cluster.node(0).machine().kill();

        assertThat(rivalGets(18)).isEmpty();
        assertThat(new TestClient(cluster, 1, "worker").acknowledge(message)).isEqualTo(Code.OK);
    }

    @Test
    void a_confirmation_does_not_wait_behind_the_renewals_of_other_messages() {
        var request = join(Kind.PUSH).setBatchSize(32).setLongPollingTimeout(Times.duration(1000));
        var worker = new TestClient(cluster, 0, "worker").withStream();
        var batch = Collections.nCopies(1024, worker.message(TOPIC, _ -> {}));
        for (int i = 0; i < 8; i++)
            assertThat(worker.send(batch).getStatus().getCode()).isEqualTo(Code.OK);
        for (int held = 0; held < 8192; ) {
            var messages = worker.receive(request.setAttemptId("a" + held));
            assertThat(messages).as("after " + held).isNotEmpty();
            held += messages.size();
        }
        rival.send(1);
        long slowNanos = Duration.ofMillis(700).toNanos();
        for (int slow = 1; slow < 3; slow++) cluster.node(slow).machine().disk().fsyncTakes(slowNanos, slowNanos);
        cluster.await(() -> cluster.count(BrokerMetric.POP_RENEWALS) >= 8192);

        assertThat(worker.receive(request.setAttemptId("last"))).hasSize(1);

        assertThat(rivalGets(7)).isEmpty();
        assertThat(cluster.count(BrokerMetric.MESSAGES_OUT)).isEqualTo(8192 + 1);
    }

    @Test
    void an_acknowledgement_keeps_the_rest_of_a_batch_whose_node_died_before_the_confirmation() {
        var request = join(Kind.ORDERED);
        rival.send(3);
        var messages = new TestClient(cluster, 1, "worker").receive(request);
        cluster.node(1).machine().kill();
        cluster.pass(Duration.ofSeconds(2));
        var worker = new TestClient(cluster, 0, "worker");

        assertThat(worker.acknowledge(messages.getFirst())).isEqualTo(Code.OK);

        assertThat(rivalGets(18)).isEmpty();
        assertThat(worker.acknowledge(messages.getLast())).isEqualTo(Code.OK);
    }

    @ParameterizedTest
    @EnumSource
    void messages_come_back_if_the_connection_breaks_with_the_response_and_the_client_goes_elsewhere(Kind kind) {
        var request = join(kind);
        rival.send(1);
        var before = new TestClient(cluster, 1, "worker").withStream();
        assertThat(before.receive(request)).hasSize(1);

        before.disconnect();
        new TestClient(cluster, 0, "worker").withStream();

        assertThat(rivalGets(6)).containsExactly("0/1");
    }

    @ParameterizedTest
    @EnumSource
    void messages_stay_with_a_consumer_that_closes_its_connection_after_it_was_sent_away(Kind kind) {
        var request = join(kind);
        rival.send(1);
        var before = new TestClient(cluster, 1, "worker").withStream();
        before.connection().markSentAway();
        var message = before.receive(request).getFirst();

        before.disconnect();
        var after = new TestClient(cluster, 0, "worker").withStream();

        assertThat(rivalGets(18)).isEmpty();
        assertThat(after.acknowledge(message)).isEqualTo(Code.OK);
    }

    @Test
    void the_attempt_counts_if_a_simple_consumer_dies_of_its_message() {
        rival.send(1);
        var worker = new TestClient(cluster, 1, "worker");
        assertThat(worker.receive(TestClient.receivingSimply(TOPIC))).hasSize(1);

        worker.disconnect();

        assertThat(rivalGets(9)).isEmpty();
        assertThat(rivalGets(2)).containsExactly("0/2");
    }

    @ParameterizedTest
    @EnumSource(names = {"PUSH", "ORDERED"})
    void messages_whose_response_is_lost_on_a_cut_link_are_released_before_their_offer_lapses(Kind kind) {
        var worker = new TestClient(cluster, 1, "worker");
        var receive = beginWaiting(worker, join(kind));
        var cut = cluster.now();

        cluster.cutLink(0, 1);
        rival.send(1);

        assertThat(shown(worker.messages(receive))).containsExactly("0/1");
        assertThat(cluster.now().minus(cut)).isLessThan(Duration.ofSeconds(3));
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isEqualTo(1);
    }

    @Test
    void messages_whose_remoting_response_is_lost_on_a_cut_link_are_released() {
        join(Kind.PUSH);
        var pop = Fields.of(
                "consumerGroup",
                GROUP,
                "topic",
                TOPIC,
                "maxMsgNums",
                "32",
                "invisibleTime",
                "60000",
                "pollTime",
                "15000");
        var frame = new Frame(
                HeaderEncoding.JSON,
                RequestCode.POP_MESSAGE,
                Language.JAVA,
                FrameCodec.VERSION,
                0,
                0,
                null,
                pop,
                Response.NO_BODY);
        cluster.node(1)
                .broker()
                .handle(frame, new InternalConnection(new Address("10.0.1.1", 1), Limits.DEFAULT, _ -> {}));
        cluster.pass(MOMENT);

        cluster.cutLink(0, 1);
        rival.send(1);

        assertThat(rivalGets(3)).containsExactly("0/1");
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_pop_that_a_leadership_transfer_interrupts_is_released_before_its_offer_lapses(int node) {
        var request = join(Kind.PUSH).setLongPollingTimeout(Times.duration(2000));
        rival.send(1);
        long slowNanos = Duration.ofMillis(150).toNanos();
        for (int slow = 0; slow < 2; slow++) cluster.node(slow).machine().disk().fsyncTakes(slowNanos, slowNanos);
        var worker = new TestClient(cluster, node, "worker");
        var receive = worker.begin(request.build(), Duration.ofSeconds(5));
        cluster.await(() -> cluster.count(BrokerMetric.MESSAGES_OUT) == 1);

        cluster.node(0).broker().transfer(SimulatedGrpcCluster.BROKER, new NodeId("n2"), _ -> {});

        assertThat(shown(worker.messages(receive))).containsExactly("0/1");
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2100})
    void a_forwarded_pop_stops_waiting_when_its_client_has_gone(int laterPops) {
        var receive = beginWaiting(new TestClient(cluster, 1, "worker"), join(Kind.PUSH));
        var busy = new TestClient(cluster, 1, "busy");
        for (int i = 0; i < laterPops; i++)
            busy.begin(TestClient.receiving(TOPIC).build(), TestClient.TIMEOUT);
        cluster.pass(MOMENT.multipliedBy(4));

        receive.cancel();
        cluster.pass(MOMENT);

        rival.send(1);

        assertThat(rivalGets(0)).containsExactly("0/1");
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isZero();
    }

    @Test
    void nothing_is_offered_or_cancelled_until_an_upgrade_is_finished() throws IOException {
        cluster = SimulatedGrpcCluster.atLevel(FeatureLevel.OFFERS - 1);
        rival = new TestClient(cluster, 2, "rival");
        var worker = new TestClient(cluster, 1, "worker");
        beginWaiting(worker, TestClient.receiving(TOPIC)).cancel();
        cluster.pass(MOMENT);
        rival.send(1);
        cluster.pass(MOMENT);
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isEqualTo(1);
        assertThat(shown(worker.receive())).containsExactly("0/1");

        cluster.node(1).machine().kill();

        assertThat(rivalGets(18)).isEmpty();
        assertThat(rivalGets(3)).containsExactly("0/2");
    }
}
