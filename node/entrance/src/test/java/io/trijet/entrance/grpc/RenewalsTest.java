// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A push consumer works on one message while another consumer of its group keeps asking for messages.
final class RenewalsTest {
    /// Longer than a registration lasts without a heartbeat, and than a message stays invisible after that.
    private static final Duration LONG = Duration.ofMinutes(4);

    private record Redelivery(Duration after, int attempt) {}

    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private int lastPort;
    private final SimulatedConsumer rival = connect(2, "ann", "rival").withStream();

    RenewalsTest() throws IOException {}

    private SimulatedConsumer connect(int node, String user, String clientId) {
        return new SimulatedConsumer(cluster, node, user, clientId, new Address("10.0.1.1", ++lastPort));
    }

    private SimulatedConsumer workerAt(int node) {
        return connect(node, "ann", "worker");
    }

    private Message receiveOne(SimulatedConsumer consumer) {
        cluster.send();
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
    void heartbeats_without_a_stream_keep_a_message() {
        receiveOne(workerAt(1));
        assertThat(redelivery(workerAt(0)::heartbeat)).isEmpty();
    }

    @Test
    void receives_alone_keep_a_message() {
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
    void a_second_stream_takes_nothing_away_neither_when_it_opens_nor_when_it_ends() {
        var first = workerAt(0).withStream();
        receiveOne(first);
        var second = workerAt(0).withStream();
        assertThat(redelivery(second::heartbeat)).isEmpty();
        second.disconnect();
        assertThat(cluster.port(0).sessions().count()).isEqualTo(1);
        assertThat(redelivery(first::heartbeat)).isEmpty();
    }

    @Test
    void an_acknowledgement_at_another_node_ends_the_renewal() {
        var worker = workerAt(0).withStream();
        var message = receiveOne(worker);
        cluster.pass(Duration.ofSeconds(30));
        assertThat(workerAt(1).acknowledge(message)).isEqualTo(Code.OK);
        int before = cluster.timeChangeCount();
        assertThat(redelivery(worker::heartbeat)).isEmpty();
        assertThat(cluster.timeChangeCount() - before)
                .as("the one renewal that finds the message acknowledged")
                .isEqualTo(1);
    }

    @Test
    void a_retry_asked_for_at_another_node_comes_after_its_delay_and_ends_the_renewal() {
        var worker = workerAt(0).withStream();
        var message = receiveOne(worker);
        assertThat(workerAt(1).retryAfter(message, Duration.ofSeconds(50))).isEqualTo(Code.OK);
        int before = cluster.timeChangeCount();
        assertRedelivered(worker::heartbeat, 49, 52, 2);
        assertThat(cluster.timeChangeCount() - before).isEqualTo(1);
    }

    @Test
    void the_message_of_a_frozen_consumer_moves_on_when_its_registration_has_expired() {
        receiveOne(workerAt(0).withStream());
        assertRedelivered(() -> {}, 120, 165, 2);
    }

    @Test
    void a_frozen_consumer_without_a_stream_is_forgotten() {
        workerAt(0).heartbeat();
        receiveOne(workerAt(1));
        assertRedelivered(() -> {}, 120, 165, 2);
        assertThat(cluster.port(0).sessions().count()).isZero();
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
        assertRedelivered(stream::heartbeat, 10, 25, 1);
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
        assertThat(cluster.port(0).sessions().count()).isEqualTo(1);
        assertThat(redelivery(worker::heartbeat)).isEmpty();
    }
}
