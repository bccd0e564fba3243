// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.cluster.TestCluster.await;
import static io.trijet.integration.limits.LoadedNode.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The limits of the gRPC port, one after the other on one cluster.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class GrpcPortLimitsTest {
    /// A window for a rejection, but not for a message.
    private static final int STATUS_BYTES = 1_000;

    private final DefaultCluster cluster = DefaultCluster.start();
    private LoadedNode node;

    GrpcPortLimitsTest() throws Exception {}

    @BeforeEach
    void connect() throws Exception {
        node = new LoadedNode(cluster);
    }

    @AfterEach
    void recover() throws Exception {
        node.requireRecovery();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private static List<CompletableFuture<Status>> times(int count, Supplier<CompletableFuture<Status>> call) {
        return Stream.generate(call).limit(count).toList();
    }

    private static long count(List<CompletableFuture<Status>> calls, Code code) {
        return calls.stream()
                .filter(call ->
                        call.state() == Future.State.SUCCESS && call.join().getCode() == code)
                .count();
    }

    @Test
    @Tag("limit:grpc-unfinished-limit")
    void a_burst_of_512_large_requests_is_slowed_and_not_rejected() throws Exception {
        var client = node.grpc();
        var send = GrpcRequest.send(node.topic(), 128 << 10);
        assertThat(times(512, () -> client.call(send)))
                .extracting(call -> call.join().getCode())
                .containsOnly(Code.OK);
    }

    @Test
    @Tag("limit:grpc-unfinished-limit")
    void beyond_512_waiting_requests_calls_are_busy_and_a_stalled_request_gives_way() throws Exception {
        var closed = node.counter("client_inbound_full");
        var client = node.grpc();
        var send = GrpcRequest.send(node.topic(), 4 * MIB);
        int admitted = 1;

        var calls = times(admitted + 512 + 10, () -> client.callPartly(send, 65_535));

        await("the connection's end").until(client::isClosed);
        assertThat(count(calls, Code.TOO_MANY_REQUESTS)).isEqualTo(10);
        assertThat(closed.call()).isOne();
        assertThat(node.grpc().call(send).get().getCode()).isEqualTo(Code.OK);
    }

    @Test
    @Tag("limit:grpc-outbound-pause")
    void a_receive_waits_while_its_connection_has_4_mebibytes_unread() throws Exception {
        var receive = node.receive(node.fill(node.topic(), 5, MIB + 2 * STATUS_BYTES));
        var client = node.grpc();
        client.acceptPerCall(STATUS_BYTES);
        var calls = new ArrayList<CompletableFuture<Status>>();
        while (calls.size() < 4) {
            calls.add(client.call(receive));
            await("its response").until(() -> node.usedBytes("network") > (long) calls.size() * MIB);
        }
        var paused = node.counter("client_reading_paused");

        calls.add(client.call(receive));

        await("the pause").until(paused, count -> count > 0);
        assertThat(node.usedBytes("network")).isLessThan(5 * MIB);
        client.acceptPerCall(Integer.MAX_VALUE);
        await("all messages").until(() -> count(calls, Code.OK) == 5);
    }

    @Test
    @Tag("limit:grpc-outbound-limit")
    void responses_above_32_mebibytes_of_a_connection_are_busy_and_their_messages_come_again() throws Exception {
        var topic = node.topic();
        var client = node.grpc();
        var calls = receiveWithoutReading(client, topic, 36);

        node.fill(topic, 36, MIB);

        await("four busy calls").until(() -> count(calls, Code.TOO_MANY_REQUESTS), count -> count == 4);
        client.acceptPerCall(Integer.MAX_VALUE);
        await("the other responses").until(() -> count(calls, Code.OK) == 32);
        for (int i = 0; i < 4; i++)
            assertThat(client.call(node.receive(topic)).get().getCode()).isEqualTo(Code.OK);
    }

    @Test
    @Tag("limit:grpc-outbound-total")
    void at_64_mebibytes_unread_in_all_responses_are_busy_and_a_connection_is_closed() throws Exception {
        var topic = node.topic();
        var clients = List.of(node.grpc(), node.grpc(), node.grpc(), node.grpc());
        var calls = new ArrayList<CompletableFuture<Status>>();
        for (var client : clients) calls.addAll(receiveWithoutReading(client, topic, 30));

        node.fill(topic, 70, MIB);

        await("a busy call").until(() -> count(calls, Code.TOO_MANY_REQUESTS) > 0);
        await("a closed connection").until(() -> clients.stream().anyMatch(RawGrpcClient::isClosed));
        assertThat(node.usedBytes("network")).isLessThan(66 * MIB);
        for (var client : clients) client.close();
        var reader = node.grpc();
        for (int i = 0; i < 70; i++)
            assertThat(reader.call(node.receive(topic)).get().getCode()).isEqualTo(Code.OK);
    }

    private List<CompletableFuture<Status>> receiveWithoutReading(RawGrpcClient client, String topic, int count)
            throws Exception {
        client.acceptPerCall(STATUS_BYTES);
        var calls = times(count, () -> client.call(node.receive(topic)));
        client.call(GrpcRequest.EMPTY).get();
        return calls;
    }

    @Test
    @Tag("limit:max-calls-per-connection")
    void twenty_thousand_receives_wait_on_one_connection_and_the_next_call_is_busy() throws Exception {
        var topic = node.topic();
        var receive = node.receive(topic);
        var client = node.grpc();
        var calls = new ArrayList<CompletableFuture<Status>>();
        while (calls.size() < 20_000) {
            client.call(GrpcRequest.EMPTY).get();
            calls.addAll(times(500, () -> client.call(receive)));
        }

        var rejection = client.call(receive).get();

        assertThat(calls.stream()
                        .filter(Future::isDone)
                        .map(CompletableFuture::join)
                        .distinct())
                .isEmpty();
        assertThat(rejection.getCode()).isEqualTo(Code.TOO_MANY_REQUESTS);
        assertThat(rejection.getMessage()).contains("max-calls-per-connection = 20000");
        assertThat(node.grpc().call(GrpcRequest.send(topic, 1)).get().getCode()).isEqualTo(Code.OK);
        await("the message").until(() -> count(calls, Code.OK) == 1);
    }

    @Test
    @Tag("limit:max-connections")
    void connections_above_the_memory_budget_are_closed() throws Exception {
        var first = node.grpc();
        assertThatThrownBy(() -> {
                    while (true) node.grpc().call(GrpcRequest.EMPTY).get();
                })
                .isInstanceOfAny(IOException.class, ExecutionException.class);

        assertThat(node.connectionCount()).isBetween(7_500L, 9_000L);
        assertThat(first.call(GrpcRequest.EMPTY).get().getCode()).isNotEqualTo(Code.TOO_MANY_REQUESTS);
    }
}
