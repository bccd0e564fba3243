// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.grpc.wire.AckMessageRequest;
import io.trijet.grpc.wire.ChangeInvisibleDurationRequest;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.replication.FeatureLevel;
import io.trijet.session.call.Abort;
import io.trijet.session.call.Caller;
import io.trijet.session.call.FilterSizes;
import io.trijet.session.call.GrpcClientConnection;
import io.trijet.session.call.Method;
import io.trijet.session.call.Responder;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Calls that their clients cancel while the node still has their requests. Node 0 is the leader.
final class CancelledCallsTest {
    private static final int LARGE = 1 << 20;
    private static final Duration MOMENT = Duration.ofMillis(50);

    enum Large {
        LATER_MESSAGE(200),
        MESSAGE_ID(200),
        GROUP_NAME(200),
        MALFORMED_ENTRIES(1000);

        /// So many calls take at least 200 MiB.
        final int callCount;

        Large(int callCount) {
            this.callCount = callCount;
        }
    }

    private SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();

    CancelledCallsTest() throws IOException {
        cluster.createTopic("other", 1, "");
    }

    private MemoryBudget memory(int node) {
        return cluster.node(node).broker().parts().environment().memory();
    }

    private static long liveHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static Message request(Large what, TestClient client, String handle) {
        var acknowledgement = AckMessageRequest.newBuilder()
                .setGroup(TestClient.named(TestClient.GROUP))
                .setTopic(TestClient.named(TOPIC));
        var entry = acknowledgement.addEntriesBuilder().setReceiptHandle(handle);
        return switch (what) {
            case LATER_MESSAGE ->
                SendMessageRequest.newBuilder()
                        .addMessages(client.message(TOPIC, _ -> {}))
                        .addMessages(client.message("other", _ -> {}).toBuilder()
                                .setBody(ByteString.copyFrom(new byte[LARGE])))
                        .build();
            case MESSAGE_ID -> {
                entry.setMessageId("x".repeat(LARGE));
                yield acknowledgement.build();
            }
            case GROUP_NAME ->
                ChangeInvisibleDurationRequest.newBuilder()
                        .setGroup(TestClient.named("g".repeat(LARGE)))
                        .setTopic(TestClient.named(TOPIC))
                        .setReceiptHandle(handle)
                        .build();
            case MALFORMED_ENTRIES -> {
                for (int i = 0; i < 1023; i++) acknowledgement.addEntriesBuilder();
                yield acknowledgement.build();
            }
        };
    }

    private void cancelAll(TestClient client, Message request, int count) {
        for (int i = 0; i < count; i++)
            client.begin(request, Duration.ofSeconds(3)).cancel();
        cluster.pass(MOMENT);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void cancelled_calls_stay_within_the_budget_while_the_leader_hangs(Large what) {
        var client = new TestClient(cluster, 1, "client").withStream();
        client.send(1);
        var request = request(what, client, TestClient.handle(client.receive().getFirst()));
        cluster.node(0).machine().pause();
        long before = liveHeapBytes();

        cancelAll(client, request, what.callCount);

        long limitBytes = memory(1).limitBytes(MemoryShare.REQUESTS);
        // The charge is an estimate, and this heap also holds what the simulated network has yet to deliver.
        assertThat(liveHeapBytes() - before).isLessThan(2 * limitBytes);
        assertThat(memory(1).usedBytes(MemoryShare.REQUESTS)).isBetween(limitBytes - 4 * LARGE, limitBytes + LARGE);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(memory(1).usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void cancelled_calls_stay_within_the_budget_during_a_stall_and_small_calls_are_admitted() {
        var client = new TestClient(cluster, 0, "client").withStream();
        client.send(1);
        var message = client.receive().getFirst();
        for (int node = 0; node < 3; node++) cluster.node(node).machine().disk().fsyncTakes(200_000_000, 200_000_000);
        long before = liveHeapBytes();

        cancelAll(client, request(Large.LATER_MESSAGE, client, ""), Large.LATER_MESSAGE.callCount);

        assertThat(liveHeapBytes() - before).isLessThan(memory(0).limitBytes(MemoryShare.REQUESTS));
        assertThat(client.acknowledge(message)).isEqualTo(Code.OK);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(memory(0).usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void cancelled_calls_stay_within_the_budget_while_the_session_lane_is_blocked(Large what) {
        var client = new TestClient(cluster, 1, "client").withStream();
        client.send(1);
        var request = request(what, client, TestClient.handle(client.receive().getFirst()));
        cluster.node(1).machine().pause();
        long before = liveHeapBytes();

        cancelAll(client, request, what.callCount);

        long limitBytes = memory(1).limitBytes(MemoryShare.REQUESTS);
        assertThat(liveHeapBytes() - before).isLessThan(limitBytes / 4 * 5);
        assertThat(memory(1).usedBytes(MemoryShare.REQUESTS)).isBetween(limitBytes - 4 * LARGE, limitBytes);
        cluster.node(1).machine().resume();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(memory(1).usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    @Test
    void a_call_that_is_cancelled_before_its_request_leaves_no_task_on_a_blocked_lane() {
        cluster.node(1).machine().pause();
        var connection = new GrpcClientConnection(new Address("127.0.0.1", 1), false);
        var caller = Caller.of(connection, name -> name.equals("x-mq-client-id") ? "client" : "");
        var reachable = new WeakReference<>(caller);

        cluster.node(1)
                .service()
                .open(Method.SEND_MESSAGE, caller, OptionalLong.empty(), new Unheard())
                .cancel();
        caller = null;

        System.gc();
        assertThat(reachable.get()).isNull();
    }

    private static final class Unheard implements Responder {
        @Override
        public void send(MessageLite message) {}

        @Override
        public void finish(List<? extends MessageLite> messages) {}

        @Override
        public void abort(Abort code, String why) {}

        @Override
        public void readNext() {}
    }

    @Test
    void a_call_that_waits_for_a_leader_is_released_at_once() {
        var client = new TestClient(cluster, 1, "client");
        client.send(1);
        cluster.node(0).machine().kill();
        cluster.node(2).machine().kill();
        cluster.await(
                () -> cluster.node(1).broker().parts().routes().leaders().of(0).isEmpty());
        var send = SendMessageRequest.newBuilder().addMessages(client.message(TOPIC, _ -> {}));
        var call = client.begin(send.build(), Duration.ofSeconds(3));
        cluster.pass(MOMENT);
        var parked = cluster.node(1).broker().parts().requests().parkingRoom().limit();
        assertThat(parked.count()).isOne();

        call.cancel();
        cluster.pass(MOMENT);

        assertThat(memory(1).usedBytes(MemoryShare.REQUESTS)).isZero();
    }

    private static ReceiveMessageRequest receiveWithManyTags() {
        var request = TestClient.receiving(TOPIC).setLongPollingTimeout(Times.duration(20_000));
        request.getFilterExpressionBuilder()
                .setExpression(
                        IntStream.range(0, 10_000).mapToObj(Integer::toString).collect(Collectors.joining("||")));
        return request.build();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_cancelled_receive_is_freed_with_its_pop(int node) {
        var call = new TestClient(cluster, node, "client")
                .withStream()
                .begin(receiveWithManyTags(), Duration.ofSeconds(30));
        cluster.pass(Duration.ofMillis(500));

        call.cancel();
        cluster.pass(MOMENT);

        for (int each = 0; each < 3; each++)
            assertThat(memory(each).usedBytes(MemoryShare.POLLS)).isZero();
    }

    /// Until an upgrade is finished, a forwarded pop cannot be cancelled.
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_receive_counts_for_as_long_as_the_broker_has_its_pop(int node) throws IOException {
        cluster = SimulatedGrpcCluster.atLevel(FeatureLevel.OFFERS - 1);
        var request = receiveWithManyTags();
        var call = new TestClient(cluster, node, "client").withStream().begin(request, Duration.ofSeconds(30));
        cluster.pass(Duration.ofMillis(500));

        call.cancel();
        cluster.pass(MOMENT);

        long usedBytes = memory(node).usedBytes(MemoryShare.POLLS);
        if (node == 0) assertThat(usedBytes).isZero();
        else assertThat(usedBytes).isGreaterThan(FilterSizes.of(request.getFilterExpression()));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(memory(node).usedBytes(MemoryShare.POLLS)).isZero();
    }
}
