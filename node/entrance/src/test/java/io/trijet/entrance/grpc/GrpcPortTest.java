// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static io.trijet.entrance.grpc.TransportRig.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.grpc.health.HealthCheckRequest;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.runtime.buffer.BufferPool;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.session.call.Abort;
import io.trijet.session.call.CallListener;
import io.trijet.session.call.CallSizes;
import io.trijet.session.call.Caller;
import io.trijet.session.call.Method;
import io.trijet.session.call.RequestParser;
import io.trijet.session.call.Responder;
import io.trijet.session.call.Statuses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The limits of the gRPC port in bytes and time, its TLS and its end, with a service that the test controls.
@Timeout(120)
final class GrpcPortTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration IDLE = Duration.ofMinutes(10);

    /// Two fit into one connection's share, four into the budget.
    private static final int LARGE = MIB - 100;

    private final TransportRig rig = new TransportRig(IDLE, true, this::open);
    /// Each answers a call that has reached the service.
    private final BlockingQueue<Runnable> arrived = new LinkedBlockingQueue<>();
    private final AtomicInteger cutOff = new AtomicInteger();
    private volatile OptionalLong latestTimeoutNanos = OptionalLong.empty();
    private volatile Consumer<Caller> whenOpened = _ -> {};

    GrpcPortTest() throws IOException {}

    private CallListener open(Method method, Caller caller, OptionalLong timeoutNanos, Responder responder) {
        latestTimeoutNanos = timeoutNanos;
        whenOpened.accept(caller);
        Runnable ok = () -> method.reject(responder, Statuses.OK);
        return new CallListener() {
            private final AtomicLong chargedBytes = new AtomicLong();

            // Charges the call as the real service does.
            private void charge(long bytes) {
                rig.memory.open(MemoryHolder.GRPC_CALLS).reserve(bytes - chargedBytes.getAndSet(bytes));
            }

            @Override
            public void request(byte[] bytes) {
                var request = RequestParser.parse(method, bytes);
                if (method == Method.SEND_MESSAGE && request.isPresent())
                    charge(CallSizes.of(method, caller, bytes, request));
                if (request.isEmpty()) responder.abort(Abort.INVALID_ARGUMENT, "garbled");
                else if (method == Method.HEARTBEAT) ok.run();
                else if (method == Method.TELEMETRY) arrived.add(responder::readNext);
                else if (method == Method.SEND_MESSAGE)
                    arrived.add(() -> {
                        charge(0);
                        ok.run();
                    });
                else if (method == Method.WATCH) arrived.add(responder::releaseRequest);
                else
                    arrived.add(() -> responder.finish(List.of(ReceiveMessageResponse.newBuilder()
                            .setMessage(message(LARGE))
                            .build())));
            }

            @Override
            public void halfClose() {
                responder.abort(Abort.NOT_FOUND, "100 % über+all");
            }

            @Override
            public void cancel() {
                charge(0);
                if (method == Method.RECEIVE_MESSAGE) cutOff.incrementAndGet();
            }
        };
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

    private static List<CompletableFuture<Code>> send(Channel client, int count, int bytes) {
        var request =
                SendMessageRequest.newBuilder().addMessages(message(bytes)).build();
        return Stream.generate(() -> GrpcStub.first(client, request).thenApply(GrpcStub::code))
                .limit(count)
                .toList();
    }

    private static Code heartbeat(Channel client) {
        return GrpcStub.code(
                GrpcStub.first(client, HeartbeatRequest.getDefaultInstance()).join());
    }

    /// Receives whose answers the client reads only after `request`.
    private static List<ClientCall<?, ?>> receive(Channel client, int count) {
        var calls = new ArrayList<ClientCall<?, ?>>();
        for (int i = 0; i < count; i++) {
            var call = GrpcStub.newCall(client, Method.RECEIVE_MESSAGE, CallOptions.DEFAULT);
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
        assertThat(sends).allMatch(answer -> answer.join() == Code.OK);
    }

    @Test
    void an_open_call_whose_request_is_released_does_not_delay_sends() throws Exception {
        var client = rig.connect();
        var call = GrpcStub.newCall(client, Method.WATCH, CallOptions.DEFAULT.withCompression("gzip"));
        var watch = GrpcStub.first(
                call, HealthCheckRequest.newBuilder().setService("any").build());
        var release = arrived.take();
        var sent = send(client, 1, LARGE).getFirst();
        heartbeat(client);
        assertThat(arrived).isEmpty();

        release.run();
        answer(1);

        assertThat(sent.get()).isEqualTo(Code.OK);
        assertThat(watch).isNotDone();
    }

    @Test
    void requests_of_every_size_around_a_window_arrive() throws Exception {
        var client = rig.connect();
        for (int edge : new int[] {1 << 10, 16 << 10, 32 << 10, 64 << 10, 128 << 10})
            for (int bytes = edge - 16; bytes <= edge; bytes++) {
                var sent = send(client, 1, bytes).getFirst();
                answer(1);
                assertThat(sent.get()).isEqualTo(Code.OK);
            }
    }

    @Test
    void a_client_whose_waiting_requests_hold_too_much_has_some_rejected() throws Exception {
        int room = TransportRig.UNFINISHED_BYTES / 2 / GrpcConnection.WINDOW_BYTES;
        var sends = send(rig.connect(), 2 + room + 10, LARGE);
        await().atMost(PATIENCE)
                .until(() -> sends.stream().filter(Future::isDone).count() >= 10);
        var other = send(rig.connect(), 1, LARGE).getFirst();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(2)).until(() -> {
            answer(arrived.size());
            return other.isDone() && sends.stream().allMatch(Future::isDone);
        });

        assertThat(other.get()).isEqualTo(Code.OK);
        assertThat(sends)
                .filteredOn(answer -> answer.join() == Code.TOO_MANY_REQUESTS)
                .hasSize(10);
    }

    /// The server gets the beginning of a large request of this client, and nothing more.
    private void stallInRequest(Channel client) {
        heartbeat(client);
        var stalled = new AtomicInteger();
        rig.accepted().getLast().pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) {
                var bytes = (ByteBuf) message;
                if (stalled.getAndAdd(bytes.readableBytes()) < GrpcConnection.WINDOW_BYTES) ctx.fireChannelRead(bytes);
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
        await().atMost(PATIENCE).until(() -> rig.accepted().isEmpty());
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
        assertThat(sent.get()).isEqualTo(Code.OK);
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
                .as("four fill its half of outbound-total")
                .isEqualTo(16);
        assertThat(cutOff).as("so their messages are released").hasValue(16);

        awaitCount(ServerMetric.CLIENT_STALLED_CLOSED, Duration.ofSeconds(61));
        await().atMost(PATIENCE).until(() -> cutOff.get() == 20);
    }

    @Test
    void a_receive_begins_only_when_the_client_has_read_its_answers() throws Exception {
        var client = rig.connect();
        var unread = receive(client, 2);
        // The second would wait too if the first were answered before it arrives.
        await().atMost(PATIENCE).until(() -> arrived.size() == 2);
        answer(2);
        heartbeat(client);
        receive(client, 1);
        heartbeat(client);
        assertThat(arrived).isEmpty();

        unread.forEach(call -> call.request(1));
        await().atMost(PATIENCE).until(() -> arrived.size() == 1);
    }

    @Test
    void at_the_memory_budget_a_connection_with_many_sends_is_busy_and_other_calls_go_on() throws Exception {
        var others = rig.memory.open(MemoryHolder.HTTP_RESPONSES);
        others.set(rig.memory.limitBytes(MemoryShare.REQUESTS) - 40_000);
        var flooding = rig.connect();
        var sends = send(flooding, 100, 10);
        await().atMost(PATIENCE)
                .until(() ->
                        arrived.size() + sends.stream().filter(Future::isDone).count() == 100);
        int admitted = arrived.size();

        assertThat(admitted).isBetween(10, 32);
        assertThat(heartbeat(flooding)).isEqualTo(Code.OK);
        var polite = send(rig.connect(), 1, 10).getFirst();
        answer(admitted + 1);
        assertThat(polite.get()).isEqualTo(Code.OK);
        assertThat(sends)
                .filteredOn(send -> send.join() == Code.TOO_MANY_REQUESTS)
                .hasSize(100 - admitted);
        others.set(0);
    }

    @Test
    void a_request_counts_with_the_objects_that_it_is_parsed_into() throws Exception {
        var request = SendMessageRequest.newBuilder()
                .addAllMessages(Collections.nCopies(10_000, Message.getDefaultInstance()));
        var _ = GrpcStub.first(rig.connect(), request.build());
        arrived.take();
        assertThat(rig.memory.usedBytes(MemoryShare.REQUESTS)).isGreaterThan(10_000 * 40);
    }

    @Test
    void a_request_that_the_service_has_is_charged_only_once() throws Exception {
        var sent = send(rig.connect(), 1, LARGE).getFirst();
        var answer = arrived.take();

        assertThat(rig.memory.usedBytes(MemoryShare.REQUESTS)).isBetween((long) LARGE, LARGE + 2048L);
        answer.run();
        assertThat(sent.get()).isEqualTo(Code.OK);
    }

    @Test
    void new_calls_do_not_reach_a_service_whose_cancelled_calls_fill_the_budget() throws Exception {
        var ofService = rig.memory.open(MemoryHolder.GRPC_CALLS);
        long bytes = rig.memory.limitBytes(MemoryShare.REQUESTS) + ofService.minimumBytes();
        ofService.reserve(bytes);
        var client = rig.connect();

        assertThat(send(client, 1, 10).getFirst().get()).isEqualTo(Code.TOO_MANY_REQUESTS);
        assertThat(arrived).isEmpty();

        ofService.release(bytes);
        var sent = send(client, 1, 10).getFirst();
        answer(1);
        assertThat(sent.get()).isEqualTo(Code.OK);
    }

    @Test
    void unsent_acknowledgements_of_pings_count_as_network_memory() throws Exception {
        try (var socket = rig.connectRaw()) {
            var out = socket.getOutputStream();
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            out.write(ByteBuffer.allocate(9).putInt(Http2FrameTypes.SETTINGS).array());
            await().atMost(PATIENCE).until(() -> !rig.accepted().isEmpty());
            rig.accepted().getFirst().pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext ctx) {}
            });
            assertThat(rig.accepted()).as("its loop has added the handler").hasSize(1);
            for (int i = 0; i < 100; i++)
                out.write(ByteBuffer.allocate(17)
                        .putInt(8 << 8 | Http2FrameTypes.PING)
                        .array());
            await().atMost(PATIENCE)
                    .until(() -> rig.memory.usedBytes(MemoryShare.NETWORK) >= 100 * BufferPool.MIN_WRITE_BYTES);
        }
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
    void a_request_above_the_limit_ends_its_call_only_and_a_compressed_one_counts_inflated() {
        var client = rig.connect();
        var large =
                SendMessageRequest.newBuilder().addMessages(message(2 * MIB)).build();
        var gzip = CallOptions.DEFAULT.withCompression("gzip");

        for (var options : List.of(CallOptions.DEFAULT, gzip))
            assertThatThrownBy(GrpcStub.first(GrpcStub.newCall(client, Method.SEND_MESSAGE, options), large)::join)
                    .hasMessageContaining("RESOURCE_EXHAUSTED");

        var small =
                HeartbeatRequest.newBuilder().setClientType(ClientType.PRODUCER).build();
        assertThat(GrpcStub.code(GrpcStub.first(GrpcStub.newCall(client, Method.HEARTBEAT, gzip), small)
                        .join()))
                .isEqualTo(Code.OK);
    }

    @Test
    void the_requests_of_a_stream_come_one_at_a_time_and_its_end_after_the_last() throws Exception {
        var client = rig.connect();
        var stream =
                GrpcStub.newCall(client, Method.TELEMETRY, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.HOURS));
        var command = TelemetryCommand.newBuilder()
                .setStatus(Statuses.of(Code.OK, "x".repeat(50_000)))
                .build();
        var ended = GrpcStub.first(stream, command);
        for (int i = 0; i < 4; i++) stream.sendMessage(command);
        stream.halfClose();
        await().atMost(PATIENCE).until(() -> !arrived.isEmpty());
        assertThat(TimeUnit.NANOSECONDS.toMinutes(latestTimeoutNanos.orElseThrow()))
                .isBetween(57L, 60L);

        heartbeat(client);
        assertThat(arrived).hasSize(1);
        answer(5);

        assertThatThrownBy(ended::join).hasMessageContaining("NOT_FOUND: 100 % über+all");
    }

    @Test
    void a_receive_that_its_client_cancels_is_cancelled_for_the_service() {
        var call = receive(rig.connect(), 1).getFirst();
        await().atMost(PATIENCE).until(() -> !arrived.isEmpty());

        call.cancel("enough", null);

        await().atMost(PATIENCE).until(() -> cutOff.get() == 1);
    }

    @Test
    void an_idle_connection_is_closed_and_one_with_a_call_stays() {
        heartbeat(rig.connect());
        receive(rig.connect(), 1);
        await().atMost(PATIENCE).until(() -> !arrived.isEmpty());
        var busy = rig.accepted().getLast();

        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(1100)).until(() -> {
            rig.pass(IDLE.dividedBy(3));
            return rig.accepted().size() < 2;
        });

        assertThat(rig.accepted()).containsExactly(busy);
    }

    @Test
    void a_connection_that_answers_no_ping_is_closed() {
        receive(rig.connect(), 1);
        await().atMost(PATIENCE).until(() -> !arrived.isEmpty());
        rig.accepted().getFirst().config().setAutoRead(false);
        rig.accepted().getFirst().pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext ctx) {}
        });

        awaitCount(ServerMetric.CLIENT_IDLE_CLOSED, IDLE);

        await().atMost(PATIENCE).until(() -> cutOff.get() == 1);
    }

    @Test
    void a_client_that_is_sent_away_gets_the_answers_to_its_calls_first() throws Exception {
        var sent = send(rig.connect(), 1, 1).getFirst();
        await().atMost(PATIENCE).until(() -> !arrived.isEmpty());

        rig.port.sendAway(true);
        answer(1);

        assertThat(sent.get()).isEqualTo(Code.OK);
        await().atMost(PATIENCE).until(() -> rig.accepted().isEmpty());
    }

    @Test
    void a_client_that_is_sent_away_may_come_back_unless_that_is_final() throws Exception {
        rig.port.sendAway(false);
        var served = send(rig.connect(), 1, 1).getFirst();
        await().atMost(PATIENCE).until(() -> !arrived.isEmpty());
        answer(1);
        assertThat(served.get()).isEqualTo(Code.OK);

        rig.port.sendAway(true);

        assertThatThrownBy(send(rig.connect(), 1, 1).getFirst()::get).hasMessageContaining("UNAVAILABLE");
    }

    @Test
    void calls_outlast_a_blocked_loop_if_no_other_node_can_take_over() throws Exception {
        var sent = send(rig.connect(), 1, 1).getFirst();
        await().atMost(PATIENCE).until(() -> !arrived.isEmpty());

        rig.listener.cutOff(false);
        answer(1);

        assertThat(sent.get()).isEqualTo(Code.OK);
    }

    @Test
    void calls_fail_while_the_loop_is_still_blocked() {
        var unblocked = new CompletableFuture<Boolean>();
        whenOpened = _ -> unblocked.join();
        var sent = send(rig.connect(), 1, 1).getFirst();
        try {
            await().atMost(PATIENCE).until(() -> unblocked.getNumberOfDependents() > 0);
            rig.listener.cutOff(true);

            assertThat(sent).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("UNAVAILABLE");
        } finally {
            unblocked.complete(true);
        }
        await().atMost(PATIENCE).until(() -> rig.accepted().isEmpty());
    }

    @Test
    void a_node_that_refuses_clients_also_closes_a_connection_that_has_sent_nothing_yet() throws Exception {
        try (var silent = rig.connectRaw()) {
            var sent = send(rig.connect(), 1, 1).getFirst();
            await().atMost(PATIENCE).until(() -> !arrived.isEmpty());

            rig.listener.shut();

            assertThat(sent).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("UNAVAILABLE");
            // The handshake's own deadline is 30 s.
            silent.setSoTimeout(20_000);
            assertThat(silent.getInputStream().read()).isNegative();
        }
    }

    @Test
    void the_service_can_close_a_connection_with_calls_in_flight() throws Exception {
        whenOpened = caller -> caller.connection().close();

        var sent = send(rig.connectSecurely(), 1, 1).getFirst();

        assertThat(sent).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("UNAVAILABLE");
    }

    @Test
    void a_port_without_a_certificate_serves_tls_with_a_self_signed_one() throws Exception {
        assertThat(heartbeat(rig.connectSecurely())).isEqualTo(Code.OK);
    }

    @Test
    void a_port_that_enforces_tls_serves_tls_and_no_plain_text() throws Exception {
        try (var enforcing = new TransportRig(IDLE, false, this::open)) {
            enforcing.tls.prepare().get();

            assertThat(heartbeat(enforcing.connectSecurely())).isEqualTo(Code.OK);
            assertThatThrownBy(() -> heartbeat(enforcing.connect())).hasMessageContaining("UNAVAILABLE");
            assertThat(enforcing.meter.count(ServerMetric.CLIENT_PLAIN_REFUSED)).isPositive();
        }
    }

    @Test
    void a_receive_that_is_cancelled_while_it_waits_for_its_client_to_read_never_begins() throws Exception {
        var client = rig.connect();
        var unread = receive(client, 2);
        await().atMost(PATIENCE).until(() -> arrived.size() == 2);
        answer(2);
        heartbeat(client);
        var waiting = receive(client, 2);
        awaitCount(ServerMetric.CLIENT_READING_PAUSED, Duration.ZERO);

        waiting.getFirst().cancel("the consumer has left", null);
        await().atMost(PATIENCE).until(() -> cutOff.get() == 1);
        unread.forEach(call -> call.request(2));

        await().atMost(PATIENCE).until(() -> !arrived.isEmpty());
        answer(1);
        waiting.getLast().request(2);
        assertThat(heartbeat(client)).isEqualTo(Code.OK);
        assertThat(arrived).isEmpty();
    }

    @Test
    @Tag("long")
    void only_the_client_with_the_most_waiting_requests_has_some_rejected() throws Exception {
        int room = TransportRig.UNFINISHED_BYTES / 2 / GrpcConnection.WINDOW_BYTES;
        var modest = send(rig.connect(), 5, LARGE);
        await().atMost(PATIENCE).until(() -> arrived.size() == 2);

        var greedy = send(rig.connect(), room + 10, LARGE);
        awaitCount(ServerMetric.GRPC_CALLS_BUSY, Duration.ZERO);
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(2)).until(() -> {
            answer(arrived.size());
            return Stream.concat(modest.stream(), greedy.stream()).allMatch(Future::isDone);
        });

        assertThat(modest.stream().map(CompletableFuture::join)).containsOnly(Code.OK);
        assertThat(greedy.stream().map(CompletableFuture::join)).containsOnly(Code.OK, Code.TOO_MANY_REQUESTS);
    }
}
