// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static io.trijet.entrance.grpc.TransportRig.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessagingServiceGrpc;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.runtime.metrics.ServerMetric;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The limits of the gRPC port in bytes and time, and what an exception does, with a service that the test controls.
@Timeout(120)
final class GrpcTransportTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /// Two fit into one connection's share, four into the budget.
    private static final int LARGE = MIB - 100;

    private final TransportRig rig = new TransportRig(Duration.ofMinutes(10));
    /// Each answers a call that has reached the service.
    private final BlockingQueue<Runnable> arrived = new LinkedBlockingQueue<>();
    private final AtomicInteger cutOff = new AtomicInteger();
    private volatile Runnable onHeartbeat = () -> {};

    private final class Service extends MessagingServiceGrpc.MessagingServiceImplBase {
        @Override
        public void sendMessage(SendMessageRequest request, StreamObserver<SendMessageResponse> reply) {
            Replies.dropWhenGone(reply);
            arrived.add(() -> {
                reply.onNext(
                        SendMessageResponse.newBuilder().setStatus(Replies.OK).build());
                reply.onCompleted();
            });
        }

        @Override
        public void receiveMessage(ReceiveMessageRequest request, StreamObserver<ReceiveMessageResponse> reply) {
            Replies.dropWhenGone(reply);
            Context.current()
                    .addListener(
                            ended -> {
                                if (ended.cancellationCause() != null) cutOff.incrementAndGet();
                            },
                            Runnable::run);
            arrived.add(() -> {
                reply.onNext(ReceiveMessageResponse.newBuilder()
                        .setMessage(message(LARGE))
                        .build());
                reply.onCompleted();
            });
        }

        @Override
        public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
            onHeartbeat.run();
            rig.transport.executor().execute(() -> {
                reply.onNext(
                        HeartbeatResponse.newBuilder().setStatus(Replies.OK).build());
                reply.onCompleted();
            });
        }
    }

    @BeforeEach
    void serve() throws IOException {
        rig.serve(new Service());
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private static Message message(int bytes) {
        return Message.newBuilder()
                .setBody(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    private static List<ListenableFuture<SendMessageResponse>> send(Channel client, int count, int bytes) {
        var request =
                SendMessageRequest.newBuilder().addMessages(message(bytes)).build();
        return Stream.generate(() -> MessagingServiceGrpc.newFutureStub(client).sendMessage(request))
                .limit(count)
                .toList();
    }

    private static Code heartbeat(Channel client) {
        return MessagingServiceGrpc.newBlockingStub(client)
                .heartbeat(HeartbeatRequest.getDefaultInstance())
                .getStatus()
                .getCode();
    }

    /// Receives whose answers the client reads only after `request`.
    private static List<ClientCall<?, ?>> receive(Channel client, int count) {
        var calls = new ArrayList<ClientCall<?, ?>>();
        for (int i = 0; i < count; i++) {
            var call = client.newCall(MessagingServiceGrpc.getReceiveMessageMethod(), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(ReceiveMessageRequest.getDefaultInstance());
            call.halfClose();
            calls.add(call);
        }
        return calls;
    }

    private void answer(int count) throws InterruptedException {
        for (int i = 0; i < count; i++) arrived.take().run();
    }

    private void awaitCount(ServerMetric metric, Duration step) {
        await().atMost(PATIENCE).until(() -> {
            rig.pass(step);
            return rig.meter.count(metric) > 0;
        });
    }

    @Test
    void sends_above_the_budget_wait_for_their_turn_and_all_succeed() throws Exception {
        var clients = List.of(rig.connect(), rig.connect(), rig.connect());
        var sends = clients.stream()
                .flatMap(client -> send(client, 20, LARGE).stream())
                .toList();
        for (int left = sends.size(); left > 20; left--) {
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(2)).until(() -> arrived.size() >= 2);
            assertThat(heartbeat(clients.getFirst())).isEqualTo(Code.OK);
            assertThat(arrived).hasSizeLessThanOrEqualTo(4);
            answer(1);
        }
        answer(20);
        assertThat(Futures.allAsList(sends).get())
                .allMatch(answer -> answer.getStatus().getCode() == Code.OK);
    }

    @Test
    void requests_of_every_size_around_a_window_arrive() throws Exception {
        var client = rig.connect();
        for (int edge : new int[] {1 << 10, 16 << 10, 32 << 10, 64 << 10, 128 << 10})
            for (int bytes = edge - 16; bytes <= edge; bytes++) {
                var sent = send(client, 1, bytes).getFirst();
                answer(1);
                assertThat(sent.get().getStatus().getCode()).isEqualTo(Code.OK);
            }
    }

    @Test
    void a_client_whose_waiting_requests_hold_too_much_has_some_rejected() throws Exception {
        int room = TransportRig.UNFINISHED_BYTES / 2 / InboundGate.WINDOW_BYTES;
        var sends = send(rig.connect(), 2 + room + 10, LARGE);
        await().atMost(PATIENCE)
                .until(() -> sends.stream().filter(Future::isDone).count() >= 10);
        var other = send(rig.connect(), 1, LARGE).getFirst();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(2)).until(() -> {
            answer(arrived.size());
            return other.isDone() && sends.stream().allMatch(Future::isDone);
        });

        assertThat(other.get().getStatus().getCode()).isEqualTo(Code.OK);
        assertThat(Futures.allAsList(sends).get())
                .filteredOn(answer -> answer.getStatus().getCode() == Code.TOO_MANY_REQUESTS)
                .as("one or two more while admitted requests hold a piece")
                .hasSizeBetween(10, 12);
    }

    /// The server gets the beginning of a large request of this client, and nothing more.
    private void stallInRequest(Channel client) {
        heartbeat(client);
        var stalled = new AtomicInteger();
        rig.accepted.getLast().pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) {
                var bytes = (ByteBuf) message;
                if (stalled.getAndAdd(bytes.readableBytes()) < InboundGate.WINDOW_BYTES) ctx.fireChannelRead(bytes);
                else bytes.release();
            }
        });
        send(client, 1, 2 * LARGE);
        await().atMost(PATIENCE).until(() -> stalled.get() > LARGE);
    }

    @Test
    void a_connection_whose_request_does_not_complete_is_closed() {
        stallInRequest(rig.connect());
        awaitCount(ServerMetric.CLIENT_FRAMES_SLOW, Duration.ofSeconds(31));
        await().atMost(PATIENCE).until(() -> !rig.accepted.getFirst().isOpen());
    }

    @Test
    void clients_that_stall_in_a_request_give_way_to_one_that_waits() throws Exception {
        stallInRequest(rig.connect());
        stallInRequest(rig.connect());
        var sent = send(rig.connect(), 1, LARGE).getFirst();
        await().atMost(PATIENCE).until(() -> {
            if (rig.nanos() < TimeUnit.SECONDS.toNanos(29)) rig.pass(Duration.ofMillis(500));
            return !arrived.isEmpty();
        });
        answer(1);
        assertThat(sent.get().getStatus().getCode()).isEqualTo(Code.OK);
        assertThat(rig.meter.count(ServerMetric.CLIENT_INBOUND_FULL)).isPositive();
    }

    @Test
    void answers_for_a_client_that_does_not_read_are_rejected_and_it_is_closed_in_the_end() throws Exception {
        var client = rig.connect();
        receive(client, 20);
        await().atMost(PATIENCE).until(() -> arrived.size() == 20);
        answer(20);
        heartbeat(client);
        assertThat(rig.meter.count(ServerMetric.GRPC_CALLS_BUSY))
                .as("five fill its half of outbound-total")
                .isEqualTo(15);
        assertThat(cutOff).as("so their messages are released").hasValue(15);

        awaitCount(ServerMetric.CLIENT_STALLED_CLOSED, Duration.ofSeconds(61));
        await().atMost(PATIENCE).until(() -> cutOff.get() == 20);
    }

    @Test
    void a_receive_begins_only_when_the_client_has_read_its_answers() throws Exception {
        var client = rig.connect();
        var unread = receive(client, 2);
        answer(2);
        heartbeat(client);
        receive(client, 1);
        heartbeat(client);
        assertThat(arrived).isEmpty();

        unread.forEach(call -> call.request(1));
        await().atMost(PATIENCE).until(() -> arrived.size() == 1);
    }

    @Test
    void one_call_more_than_the_heap_allows_is_rejected() throws Exception {
        receive(rig.connect(), TransportRig.CALLS - 1);
        await().atMost(PATIENCE).until(() -> arrived.size() == TransportRig.CALLS - 1);
        var client = rig.connect();
        var last = receive(client, 1).getFirst();
        await().atMost(PATIENCE).until(() -> arrived.size() == TransportRig.CALLS);
        assertThat(heartbeat(client)).isEqualTo(Code.TOO_MANY_REQUESTS);

        last.cancel("done", null);
        await().atMost(PATIENCE).until(() -> heartbeat(client) == Code.OK);
    }

    @Test
    void a_request_of_countless_empty_messages_is_rejected() {
        var request = SendMessageRequest.newBuilder()
                .addAllMessages(Collections.nCopies(MIB / 2, Message.getDefaultInstance()));
        var answer = MessagingServiceGrpc.newBlockingStub(rig.connect()).sendMessage(request.build());
        assertThat(answer.getStatus().getCode()).isEqualTo(Code.BAD_REQUEST);
    }

    @Test
    void an_idle_connection_is_closed() throws IOException {
        try (var impatient = new TransportRig(Duration.ofSeconds(1))) {
            impatient.serve(new Service());
            impatient.connect().getState(true);
            await().atMost(PATIENCE)
                    .until(() -> !impatient.accepted.isEmpty()
                            && !impatient.accepted.getFirst().isOpen());
        }
    }

    private static void overflow() {
        throw new StackOverflowError();
    }

    @Test
    void an_exception_in_a_handler_or_its_callback_fails_that_call_only() {
        var client = rig.connect();
        var executor = rig.transport.executor();
        List<Runnable> faults = List.of(
                () -> Long.parseLong("soon"),
                GrpcTransportTest::overflow,
                () -> executor.execute(GrpcTransportTest::overflow));
        for (var fault : faults) {
            onHeartbeat = fault;
            assertThat(heartbeat(client)).isEqualTo(Code.INTERNAL_SERVER_ERROR);
        }
        onHeartbeat = () -> {};
        assertThat(heartbeat(client)).isEqualTo(Code.OK);
        assertThat(rig.meter.count(ServerMetric.REQUESTS_FAILED)).isEqualTo(faults.size());
    }

    @Test
    void a_periodic_task_runs_again_after_an_exception() {
        var _ = rig.transport
                .executor()
                .scheduleWithFixedDelay(GrpcTransportTest::overflow, 0, 1, TimeUnit.MILLISECONDS);
        await().atMost(PATIENCE).until(() -> rig.meter.count(ServerMetric.REQUESTS_FAILED) > 1);
    }
}
