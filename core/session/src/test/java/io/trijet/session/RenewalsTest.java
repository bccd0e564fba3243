// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A push consumer works on one message while another consumer of its group keeps asking for messages.
final class RenewalsTest {
    /// Longer than a registration lasts without a heartbeat, and than a message stays invisible after that.
    private static final Duration LONG = Duration.ofMinutes(4);

    private record Redelivery(Duration after, int attempt) {}

    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();

    private final TestClient rival = connect(2, "ann", "rival").withStream();

    RenewalsTest() throws IOException {}

    private TestClient connect(int node, String user, String clientId) {
        return new TestClient(
                cluster,
                node,
                Map.of("x-mq-client-id", clientId, "authorization", "MQv2-HMAC-SHA1 Credential=" + user));
    }

    private TestClient workerAt(int node) {
        return connect(node, "ann", "worker");
    }

    private Message receiveOne(TestClient consumer) {
        rival.send(1);
        var messages = consumer.receive();
        assertThat(messages).hasSize(1);
        return messages.getFirst();
    }

    /// Lets `LONG` pass, or less if the rival gets the message. The worker does `everyTenSeconds` meanwhile.
    private Optional<Redelivery> redelivery(Runnable everyTenSeconds) {
        var start = cluster.now();
        var next = start.plusSeconds(10);
        while (cluster.now().minus(start).compareTo(LONG) < 0) {
            cluster.pass(Duration.ofMillis(900));
            for (var message : rival.receive())
                return Optional.of(new Redelivery(
                        cluster.now().minus(start),
                        message.getSystemProperties().getDeliveryAttempt()));
            if (cluster.now().compareTo(next) < 0) continue;
            next = next.plusSeconds(10);
            everyTenSeconds.run();
        }
        return Optional.empty();
    }

    private void assertRedelivered(Runnable everyTenSeconds, int fromSeconds, int toSeconds, int attempt) {
        var redelivery = redelivery(everyTenSeconds);
        assertThat(redelivery).isPresent();
        assertThat(redelivery.get().after).isBetween(Duration.ofSeconds(fromSeconds), Duration.ofSeconds(toSeconds));
        assertThat(redelivery.get().attempt).isEqualTo(attempt);
    }

    /// The official Java client does this. It stops receiving while its cache is full, so the node sees nothing of it.
    @Test
    void a_message_is_renewed_by_a_node_that_gets_neither_the_stream_nor_the_heartbeats() {
        var stream = workerAt(0).withStream();
        var receives = workerAt(1);
        var message = receiveOne(receives);
        assertThat(redelivery(stream::heartbeat)).isEmpty();
        assertThat(receives.acknowledge(message)).isEqualTo(Code.OK);
    }

    @Test
    void heartbeats_without_a_stream_keep_a_message_from_being_redelivered() {
        receiveOne(workerAt(1));
        assertThat(redelivery(workerAt(0)::heartbeat)).isEmpty();
    }

    @Test
    void receive_calls_alone_keep_a_message_from_being_redelivered() {
        var worker = workerAt(1);
        receiveOne(worker);
        assertThat(redelivery(() -> assertThat(worker.receive()).isEmpty())).isEmpty();
    }

    @Test
    void a_consumer_whose_stream_ended_and_is_not_reopened_keeps_its_message() {
        var worker = workerAt(0).withStream();
        receiveOne(worker);
        worker.endStreams();
        assertThat(redelivery(worker::heartbeat)).isEmpty();
    }

    @Test
    void opening_or_closing_a_second_stream_releases_no_message() {
        var first = workerAt(0).withStream();
        receiveOne(first);
        var second = workerAt(0).withStream();
        assertThat(redelivery(second::heartbeat)).isEmpty();
        second.disconnect();
        assertThat(cluster.clients(0)).containsExactly("worker");
        assertThat(redelivery(first::heartbeat)).isEmpty();
    }

    @Test
    void an_acknowledgement_at_another_node_ends_the_renewal() {
        var worker = workerAt(0).withStream();
        var message = receiveOne(worker);
        cluster.pass(Duration.ofSeconds(30));
        assertThat(workerAt(1).acknowledge(message)).isEqualTo(Code.OK);
        long before = cluster.count(BrokerMetric.POP_RENEWALS);
        assertThat(redelivery(worker::heartbeat)).isEmpty();
        assertThat(cluster.count(BrokerMetric.POP_RENEWALS) - before)
                .as("the one renewal that finds the message acknowledged")
                .isEqualTo(1);
    }

    @Test
    void a_retry_asked_for_at_another_node_comes_after_its_delay_and_ends_the_renewal() {
        var worker = workerAt(0).withStream();
        var message = receiveOne(worker);
        assertThat(workerAt(1).retryAfter(message, Duration.ofSeconds(50))).isEqualTo(Code.OK);
        long before = cluster.count(BrokerMetric.POP_RENEWALS);
        assertRedelivered(worker::heartbeat, 49, 52, 2);
        assertThat(cluster.count(BrokerMetric.POP_RENEWALS) - before).isEqualTo(1);
    }

    @Test
    void the_message_of_a_frozen_consumer_moves_on_when_its_registration_has_expired() {
        receiveOne(workerAt(0).withStream());
        assertRedelivered(() -> {}, 118, 124, 2);
    }

    @Test
    void a_frozen_consumer_without_a_stream_is_forgotten() {
        workerAt(0).heartbeat();
        receiveOne(workerAt(1));
        assertRedelivered(() -> {}, 118, 124, 2);
        assertThat(cluster.clients(0)).isEmpty();
    }

    /// It counts as an attempt: the message may be what killed the consumer.
    @Test
    void the_message_of_a_killed_consumer_moves_on_within_twenty_seconds() {
        var stream = workerAt(0).withStream();
        var receives = workerAt(1);
        receives.heartbeat();
        receiveOne(receives);
        assertThat(redelivery(() -> {
                    stream.heartbeat();
                    receives.heartbeat();
                }))
                .isEmpty();
        stream.disconnect();
        receives.disconnect();
        assertRedelivered(() -> {}, 10, 20, 2);
    }

    @Test
    void a_message_that_may_have_been_lost_with_its_connection_comes_again_as_the_same_attempt() {
        var stream = workerAt(0).withStream();
        var receives = workerAt(1);
        receiveOne(receives);
        receives.disconnect();
        assertRedelivered(stream::heartbeat, 2, 5, 1);
    }

    @Test
    void a_message_that_arrived_stays_with_a_consumer_that_moves_to_another_node() {
        var before = workerAt(0).withStream();
        var message = receiveOne(before);
        assertThat(before.receive()).isEmpty();
        before.disconnect();
        var after = workerAt(1);
        assertThat(redelivery(after::heartbeat)).isEmpty();
        assertThat(after.acknowledge(message)).isEqualTo(Code.OK);
    }

    @Test
    void the_message_of_a_consumer_that_shuts_down_moves_on_at_once() {
        var worker = workerAt(0).withStream();
        receiveOne(worker);
        worker.terminate();
        assertRedelivered(() -> {}, 0, 3, 2);
    }

    @Test
    void another_user_who_names_the_same_client_id_neither_ends_nor_replaces_the_session() {
        var worker = workerAt(0).withStream();
        receiveOne(worker);
        var impostor = connect(0, "bob", "worker");
        impostor.terminate();
        impostor.withStream().disconnect();
        assertThat(cluster.clients(0)).containsExactly("worker");
        assertThat(redelivery(worker::heartbeat)).isEmpty();
    }

    @Test
    void a_frozen_consumer_that_wakes_still_has_its_stream_and_is_registered_by_its_next_call() {
        var worker = workerAt(0);
        var stream = worker.stream(TestClient.consumer(ClientType.PUSH_CONSUMER));
        cluster.pass(Duration.ofSeconds(125));
        assertThat(cluster.clients(0)).isEmpty();

        worker.receive();

        assertThat(stream.isEnded()).isFalse();
        assertThat(cluster.clients(0)).containsExactly("worker");
    }

    /// A client does so when its deadline has passed while the answer was on its way.
    @Test
    void a_repeated_attempt_id_releases_what_that_receive_was_sent() {
        var worker = workerAt(0).withStream();
        var request = TestClient.receiving(SimulatedGrpcCluster.TOPIC).setAttemptId("first");
        rival.send(1);
        assertThat(worker.receive(request)).hasSize(1);

        assertThat(worker.receive(request)).isEmpty();

        assertRedelivered(worker::heartbeat, 0, 3, 1);
    }

    @Test
    void the_messages_of_an_answer_that_is_cut_off_come_again_as_the_same_attempt() {
        var worker = workerAt(0).withStream();
        rival.send(1);
        var receive =
                worker.begin(TestClient.receiving(SimulatedGrpcCluster.TOPIC).build(), TestClient.TIMEOUT);
        assertThat(worker.messages(receive)).hasSize(1);

        receive.cancel();

        assertRedelivered(worker::heartbeat, 0, 3, 1);
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isEqualTo(1);
    }

    @Test
    void a_release_is_repeated_if_the_leader_dies_with_it() {
        var worker = workerAt(1).withStream();
        receiveOne(worker);
        cluster.node(0).machine().pause();

        worker.terminate();
        cluster.pass(Duration.ofMillis(20));
        cluster.node(0).machine().kill();

        assertRedelivered(() -> {}, 0, 5, 2);
    }

    @Test
    @Tag("long")
    void more_messages_than_can_be_released_at_once_all_come_again() {
        rival.send(Stream.generate(() -> rival.message(SimulatedGrpcCluster.TOPIC, _ -> {}))
                .limit(700)
                .toList());
        var worker = workerAt(1).withStream();
        var held = receiveAll(worker);

        worker.terminate();
        cluster.pass(Duration.ofSeconds(3));

        assertThat(receiveAll(rival)).hasSize(700).hasSameElementsAs(held);
    }

    private static List<String> receiveAll(TestClient consumer) {
        var all = new ArrayList<Message>();
        for (var more = consumer.receive(); !more.isEmpty(); more = consumer.receive()) all.addAll(more);
        return all.stream().map(each -> each.getBody().toStringUtf8()).toList();
    }
}
