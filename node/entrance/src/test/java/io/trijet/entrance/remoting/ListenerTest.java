// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.config.RemotingLimits;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Metric;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.FrameHead;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.name.Language;
import io.trijet.runtime.BlockedLoopDetector;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.tls.PortTls;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ListenerTest {
    private static final int FRAME_LIMIT = 4096;

    private final CountingMeter meter = new CountingMeter();
    private final MemoryBudget memory = MemoryBudget.standard();
    private final EventLoops loops = new EventLoops(1, new SystemClock(), 10, _ -> {});
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private volatile FrameHandler handler = this::echo;
    private volatile long openFiles = 100;
    private final List<Socket> sockets = new ArrayList<>();
    private Address address = new Address("127.0.0.1", 0);
    private final Listener listener = new Listener(
            loops,
            limits(),
            () -> openFiles,
            PortTls.OFF,
            (frame, from) -> handler.received(frame, from),
            new SystemClock(),
            meter,
            memory);

    private static RemotingLimits limits() {
        return new RemotingLimits(
                3,
                10,
                FRAME_LIMIT,
                2L * FRAME_LIMIT,
                Duration.ofSeconds(1),
                Duration.ofSeconds(3),
                64 * 1024,
                1 << 20,
                Duration.ofSeconds(3),
                64 * 1024,
                List.of());
    }

    @BeforeEach
    void listen() throws IOException {
        address = listener.listen(address);
    }

    @AfterEach
    void close() throws IOException {
        for (var socket : sockets) socket.close();
        loops.close();
    }

    private void echo(MemorySegment frame, Connection connection) throws MalformedFrameException {
        var text = new String(frame.asSlice(4).toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8);
        if (text.equals("nonsense")) throw new MalformedFrameException("nonsense");
        received.add(text);
        connection.push(frame);
    }

    private Socket connect() throws IOException {
        var socket = new Socket(address.host(), address.port());
        socket.setSoTimeout(10_000);
        sockets.add(socket);
        return socket;
    }

    private static byte[] frame(String text) {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(4 + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    private static String readFrame(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    private static boolean isClosed(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException e) {
            return true; // Reset: closed with bytes of ours unread.
        }
    }

    private void awaitCount(Metric metric, long count) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> meter.count(metric) == count);
    }

    @Test
    void responses_from_any_thread_use_up_the_spare_room_until_they_are_sent() throws Exception {
        var response = MemorySegment.ofArray(frame("x".repeat(9_996)));
        var mapped = Arena.ofAuto().allocate(10_000).copyFrom(response);
        var spare = new LinkedBlockingQueue<Long>();
        handler = (_, from) -> {
            from.push(response);
            CompletableFuture.runAsync(() -> {
                        from.push(response);
                        from.push(mapped.asSlice(0, 4), List.of(mapped.asSlice(4)), () -> {});
                    })
                    .join();
            spare.add(from.spareBytes());
        };
        var socket = connect();

        for (int round = 0; round < 2; round++) {
            socket.getOutputStream().write(frame("pull a batch"));
            for (int i = 0; i < 3; i++) assertThat(readFrame(socket)).hasSize(9_996);
            assertThat(spare.take()).isEqualTo(limits().outboundBytes() / 4 - 30_000);
        }
    }

    @Test
    void frames_arrive_whole_however_they_are_cut() throws Exception {
        var socket = connect();
        for (byte each : frame("one byte at a time")) {
            socket.getOutputStream().write(each);
            socket.getOutputStream().flush();
        }
        assertThat(readFrame(socket)).isEqualTo("one byte at a time");
        var joined = ByteBuffer.allocate(1000);
        for (int i = 0; i < 50; i++) joined.put(frame("frame " + i));
        socket.getOutputStream().write(joined.array(), 0, joined.position());
        for (int i = 0; i < 50; i++) assertThat(readFrame(socket)).isEqualTo("frame " + i);
        assertThat(meter.count(ServerMetric.CLIENT_FRAMES)).isEqualTo(51);
    }

    @Test
    void requests_that_take_many_passes_of_the_loop_are_answered_in_order() throws Exception {
        handler = (frame, from) -> {
            LockSupport.parkNanos(FairScheduler.TURN_NANOS);
            echo(frame, from);
        };
        var clients = List.of(connect(), connect());
        var requests = ByteBuffer.allocate(1000);
        for (int i = 0; i < 50; i++) requests.put(frame("frame " + i));
        for (var client : clients) client.getOutputStream().write(requests.array(), 0, requests.position());
        for (var client : clients) {
            for (int i = 0; i < 50; i++) assertThat(readFrame(client)).isEqualTo("frame " + i);
            client.getOutputStream().write(frame("and then"));
            assertThat(readFrame(client)).isEqualTo("and then");
        }
    }

    @Test
    void a_connection_that_is_evicted_drops_its_unfinished_frame_before_it_closes() throws Exception {
        var heldBytes = new CompletableFuture<Long>();
        handler = (_, from) -> {
            // This task runs after the read, and before the one that closes the connection.
            loops.group().execute(() -> heldBytes.complete(memory.usedBytes(MemoryShare.NETWORK)));
            received.add("admitted=" + ((NettyConnection) from).memory().admitObjects(memory.heapBytes()));
        };
        var socket = connect();

        socket.getOutputStream()
                .write(ByteBuffer.allocate(1000)
                        .put(frame("whole"))
                        .putInt(2000)
                        .array());

        assertThat(isClosed(socket)).isTrue();
        assertThat(received).containsExactly("admitted=false");
        assertThat(heldBytes).isCompletedWithValue(0L);
    }

    @Test
    void a_frame_at_the_limit_passes_and_one_byte_more_closes_the_connection() throws Exception {
        var socket = connect();
        var longest = "x".repeat(FRAME_LIMIT - 4);
        socket.getOutputStream().write(frame(longest));
        assertThat(readFrame(socket)).isEqualTo(longest);
        socket.getOutputStream().write(frame(longest + "x"));
        assertThat(isClosed(socket)).isTrue();
        awaitCount(ServerMetric.CLIENT_FRAMES_MALFORMED, 1);
    }

    @Test
    void a_full_window_pauses_only_its_connection_and_one_way_requests_outlive_it() throws Exception {
        long wholeWindow = 1 << 30;
        var held = new LinkedBlockingQueue<Connection>();
        handler = (frame, from) -> {
            if (frame.byteSize() < 20) {
                echo(frame, from);
                return;
            }
            received.add("request " + FrameHead.read(frame).orElseThrow().opaque());
            from.requestBegan(wholeWindow);
            held.add(from);
        };
        var flooding = connect();
        for (int opaque = 1; opaque <= 5; opaque++)
            flooding.getOutputStream().write(request(10, opaque == 3 ? 0 : Frame.ONE_WAY, opaque, "x", 0));
        awaitCount(ServerMetric.CLIENT_READING_PAUSED, 1);
        requireServed("polite");
        held.take().requestEnded(wholeWindow);
        awaitCount(ServerMetric.CLIENT_READING_PAUSED, 2);

        var connection = held.take();
        var closed = new CountDownLatch(1);
        connection.onClosed(loops.lane("test"), closed::countDown);
        flooding.close();
        await(closed);
        connection.requestEnded(wholeWindow);

        assertThat(held.poll(60, TimeUnit.SECONDS)).isNotNull();
        loops.group().next().submit(() -> {}).syncUninterruptibly();
        assertThat(received).containsExactly("request 1", "polite", "request 2", "request 4");

        connection.requestEnded(wholeWindow);
        assertThat(held.poll(60, TimeUnit.SECONDS)).isNotNull();
        assertThat(received).endsWith("request 5");
    }

    /// A request as clients send it: `x` fills its header.
    private static byte[] request(int code, int flag, int opaque, String x, int bodyBytes) {
        var bytes = FrameCodec.encode(new Frame(
                HeaderEncoding.JSON,
                code,
                Language.CPP,
                FrameCodec.VERSION,
                opaque,
                flag,
                null,
                Fields.of("i", x),
                MemorySegment.ofArray(new byte[bodyBytes])));
        return bytes.toArray(ValueLayout.JAVA_BYTE);
    }

    @Test
    void an_oversized_header_is_rejected_and_later_frames_on_the_connection_are_served() throws Exception {
        var limits = Limits.DEFAULT;
        handler = (frame, from) -> {
            FrameCodec.decode(
                    frame,
                    new Limits(
                            FRAME_LIMIT,
                            1_000,
                            limits.headerFields(),
                            FRAME_LIMIT,
                            limits.propertiesBytes(),
                            limits.topicChars(),
                            limits.derivedTopicChars(),
                            limits.groupChars(),
                            limits.batchMessages()));
            echo(frame, from);
        };
        var socket = connect();
        var out = socket.getOutputStream();
        out.write(request(RequestCode.SEND_MESSAGE_V2, Frame.ONE_WAY, 1, "x".repeat(2_000), 0));
        out.write(request(RequestCode.SEND_MESSAGE_V2, Frame.RESPONSE, 2, "x".repeat(2_000), 0));
        out.write(request(RequestCode.SEND_MESSAGE_V2, 0, 3, "x".repeat(2_000), 0));
        assertThat(readFrame(socket)).contains("\"code\":13", "\"opaque\":3", "at most 1000 are accepted");
        out.write(request(RequestCode.SEND_MESSAGE_V2, 0, 4, "small", 0));
        assertThat(readFrame(socket)).contains("\"opaque\":4", "small");
        assertThat(meter.count(ServerMetric.CLIENT_FRAMES_REFUSED)).isEqualTo(3);
        assertThat(meter.count(ServerMetric.CLIENT_FRAMES_MALFORMED)).isZero();
    }

    @Test
    void an_oversized_frame_is_rejected_and_skipped_without_being_buffered() throws Exception {
        var socket = connect();
        var out = socket.getOutputStream();
        out.write(request(RequestCode.SEND_MESSAGE_V2, 0, 1, "large", 10 * FRAME_LIMIT));
        assertThat(readFrame(socket)).contains("\"code\":13", "\"opaque\":1", "maximum of " + (FRAME_LIMIT - 4));
        out.write(frame("and then"));
        assertThat(readFrame(socket)).isEqualTo("and then");
        assertThat(meter.count(ServerMetric.CLIENT_INBOUND_FULL)).isZero();
    }

    @Test
    void malformed_input_closes_only_its_own_connection() throws Exception {
        var good = connect();
        for (int length : new int[] {0, -1, Integer.MIN_VALUE, Integer.MAX_VALUE}) {
            var bad = connect();
            bad.getOutputStream().write(ByteBuffer.allocate(4).putInt(length).array());
            assertThat(isClosed(bad)).isTrue();
        }
        var nonsense = connect();
        nonsense.getOutputStream().write(frame("nonsense"));
        assertThat(isClosed(nonsense)).isTrue();
        awaitCount(ServerMetric.CLIENT_FRAMES_MALFORMED, 5);
        good.getOutputStream().write(frame("still here"));
        assertThat(readFrame(good)).isEqualTo("still here");
    }

    @Test
    void frames_before_a_malformed_one_are_answered_and_those_after_it_ignored() throws Exception {
        var socket = connect();
        var said = ByteBuffer.allocate(100);
        said.put(frame("good")).put(frame("nonsense")).put(frame("too late"));
        socket.getOutputStream().write(said.array(), 0, said.position());
        assertThat(readFrame(socket)).isEqualTo("good");
        assertThat(isClosed(socket)).isTrue();
        assertThat(received).containsExactly("good");
    }

    @Test
    void a_tls_handshake_on_a_plaintext_port_is_closed_and_counted() throws Exception {
        var socket = connect();
        socket.getOutputStream().write(new byte[] {0x16, 0x03, 0x01, 0x02, 0x00, 0x01});
        assertThat(isClosed(socket)).isTrue();
        awaitCount(ServerMetric.CLIENT_TLS_REFUSED, 1);
    }

    @Test
    void a_frame_that_does_not_complete_closes_the_connection() throws Exception {
        var socket = connect();
        socket.getOutputStream()
                .write(ByteBuffer.allocate(8).putInt(100).putInt(1).array());
        assertThat(isClosed(socket)).isTrue();
        awaitCount(ServerMetric.CLIENT_FRAMES_SLOW, 1);
    }

    @Test
    void a_connection_without_traffic_is_closed() throws Exception {
        var socket = connect();
        assertThat(isClosed(socket)).isTrue();
        awaitCount(ServerMetric.CLIENT_IDLE_CLOSED, 1);
    }

    @Test
    void a_connection_above_the_limit_is_closed() throws Exception {
        var allowed = List.of(connect(), connect(), connect());
        assertThat(isClosed(connect())).isTrue();
        awaitCount(ServerMetric.CLIENT_CONNECTIONS_REFUSED, 1);
        for (var socket : allowed) {
            socket.getOutputStream().write(frame("allowed"));
            assertThat(readFrame(socket)).isEqualTo("allowed");
        }
        allowed.getFirst().close();
        awaitCount(ServerMetric.CLIENT_CONNECTIONS, 2);
        var next = connect();
        next.getOutputStream().write(frame("room again"));
        assertThat(readFrame(next)).isEqualTo("room again");
    }

    @Test
    void connections_cannot_use_the_file_descriptors_reserved_for_the_node() throws Exception {
        openFiles = 12;
        assertThat(listener.shortage())
                .hasValueSatisfying(
                        why -> assertThat(why)
                                .isEqualTo(
                                        "2 connections: the process may open 12 files (ulimit -n) and reserves 10 for itself (files-kept)"));
        var allowed = List.of(connect(), connect());
        assertThat(isClosed(connect())).isTrue();
        awaitCount(ServerMetric.CLIENT_CONNECTIONS_REFUSED, 1);
        for (var socket : allowed) {
            socket.getOutputStream().write(frame("allowed"));
            assertThat(readFrame(socket)).isEqualTo("allowed");
        }
        openFiles = 13;
        assertThat(listener.shortage()).isEmpty();
        var third = connect();
        third.getOutputStream().write(frame("room now"));
        assertThat(readFrame(third)).isEqualTo("room now");
    }

    @Test
    void a_slow_reader_is_paused_only_if_both_its_own_and_the_total_unread_bytes_exceed_the_limits() {
        assertThat(limits().mustPause(16 * 1024 + 1, 64 * 1024 + 1)).isTrue();
        assertThat(limits().mustPause(16 * 1024, 64 * 1024 + 1)).isFalse();
        assertThat(limits().mustPause(16 * 1024 + 1, 64 * 1024)).isFalse();
    }

    @Test
    void unfinished_frames_together_hold_no_more_than_allowed() throws Exception {
        var first = connect();
        var second = connect();
        var third = connect();
        var max = ByteBuffer.allocate(FRAME_LIMIT - 1).putInt(FRAME_LIMIT - 4).array();
        first.getOutputStream().write(max);
        second.getOutputStream().write(max);
        third.getOutputStream().write(max);
        awaitCount(ServerMetric.CLIENT_INBOUND_FULL, 1);
    }

    private boolean isRejected() throws IOException {
        try (var socket = new Socket(address.host(), address.port())) {
            // Between the last close and the socket's end the kernel may still take one, and resets it.
            return isClosed(socket);
        } catch (ConnectException e) {
            return true;
        }
    }

    private void requireServed(String text) throws IOException {
        var socket = connect();
        socket.getOutputStream().write(frame(text));
        assertThat(readFrame(socket)).isEqualTo(text);
    }

    private void awaitServed() {
        Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> {
            requireServed("open again");
            return true;
        });
    }

    @Test
    void shutting_the_listener_closes_all_connections_and_refuses_new_ones_until_it_reopens() throws Exception {
        var first = connect();
        var second = connect();
        for (var socket : List.of(first, second)) {
            socket.getOutputStream().write(frame("before"));
            assertThat(readFrame(socket)).isEqualTo("before");
        }

        listener.shut();
        assertThat(isClosed(first)).isTrue();
        assertThat(isClosed(second)).isTrue();
        assertThat(isRejected()).isTrue();
        assertThat(isRejected()).isTrue();
        assertThat(meter.count(ServerMetric.CLIENTS_SHUT_OUT)).isGreaterThanOrEqualTo(2);

        listener.open();
        awaitServed();
        assertThat(listener.trouble()).isEmpty();
    }

    /// A reset would let the official client wait for answers that never come.
    @Test
    void a_client_that_is_closed_while_it_sends_sees_end_of_stream_and_no_reset() throws Exception {
        handler = (_, connection) -> connection.close("test");
        for (int i = 0; i < 20; i++) {
            var socket = connect();
            var out = socket.getOutputStream();
            for (int n = 0; n < 100; n++) out.write(frame("x".repeat(1_000)));
            assertThat(socket.getInputStream().read()).isNegative();
            socket.close();
        }
    }

    @Test
    void a_client_that_does_not_leave_when_it_is_sent_away_is_closed_after_a_while() throws Exception {
        handler = (_, connection) -> connection.close("test");
        var socket = connect();
        socket.getOutputStream().write(frame("stubborn"));
        assertThat(socket.getInputStream().read()).isNegative();
        awaitCount(ServerMetric.CLIENT_FRAMES, 1);
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !listener.hasClients());
    }

    @Test
    void an_answer_that_was_pushed_before_clients_were_shut_out_arrives() throws Exception {
        handler = (frame, connection) -> {
            connection.push(frame);
            listener.shut();
        };
        var socket = connect();
        socket.getOutputStream().write(frame("last words"));
        assertThat(readFrame(socket)).isEqualTo("last words");
        assertThat(isClosed(socket)).isTrue();
    }

    @Test
    void a_port_that_is_taken_when_it_is_to_be_opened_is_tried_until_it_is_free() throws Exception {
        listener.shut();
        try (var other = new ServerSocket()) {
            Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> {
                other.bind(new InetSocketAddress(address.host(), address.port()));
                return true;
            });
            listener.open();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> listener.trouble().isPresent());
            assertThat(listener.trouble().orElseThrow())
                    .contains(address.toString())
                    .contains("cannot be reopened");
            assertThat(meter.count(ServerMetric.CLIENT_PORTS_NOT_OPENED)).isPositive();
        }
        awaitServed();
        assertThat(listener.trouble()).isEmpty();
    }

    /// As in a write to a disk that hangs.
    @Test
    void clients_are_disconnected_while_the_event_loop_is_blocked_and_admitted_when_it_runs_again() throws Exception {
        var goesOn = new CountDownLatch(1);
        handler = (frame, from) -> {
            echo(frame, from);
            await(goesOn);
        };
        var hangUp = new BlockedLoopDetector.Reaction(() -> listener.cutOff(false), listener::restore);
        var threshold = Duration.ofMillis(300);
        try (var detector = BlockedLoopDetector.start(loops, new SystemClock(), threshold, threshold, hangUp)) {
            var waiting = connect();
            var idle = connect();
            waiting.getOutputStream().write(frame("blocks"));
            assertThat(isClosed(waiting)).isTrue();
            assertThat(isClosed(idle)).isTrue();
            assertThat(isRejected()).isTrue();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> detector.stallReason().isPresent());
            assertThat(detector.isInKernel()).as("it waits for a latch").isFalse();
            idle.getOutputStream().write(frame("late"));
            goesOn.countDown();
            awaitServed();
            assertThat(detector.stallReason()).isEmpty();
        }
        assertThat(received).contains("blocks").doesNotContain("late");
        assertThat(meter.count(ServerMetric.EVENT_LOOPS_BLOCKED)).isEqualTo(1);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void admission_changes_as_often_as_requested_and_ends_as_requested_last() throws Exception {
        for (int i = 0; i < 50; i++) {
            listener.shut();
            listener.open();
        }
        awaitServed();
        listener.open();
        listener.shut();
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(this::isRejected);
    }

    @Test
    void a_listener_that_has_stopped_accepting_cannot_be_reopened() throws Exception {
        listener.stopAccepting();
        listener.open();
        assertThat(isRejected()).isTrue();
        listener.shut();
        listener.open();
        listener.stopAccepting();
        assertThat(isRejected()).isTrue();
    }

    @Test
    void a_borrowed_body_is_sent_after_its_head_and_given_back_once() throws Exception {
        var done = new CountDownLatch(1);
        var body = Arena.global().allocate(100_000).fill((byte) 'b');
        handler = (_, connection) -> {
            var head = ByteBuffer.allocate(8).putInt(100_004).put("head".getBytes(StandardCharsets.UTF_8));
            connection.push(
                    MemorySegment.ofArray(head.array()),
                    List.of(body.asSlice(0, 99_990), body.asSlice(99_990)),
                    done::countDown);
        };
        var socket = connect();
        socket.getOutputStream().write(frame("pull"));
        assertThat(readFrame(socket)).isEqualTo("head" + "b".repeat(100_000));
        assertThat(done.await(5, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void a_borrowed_body_is_given_back_also_when_the_client_is_gone() throws Exception {
        var connected = new LinkedBlockingQueue<Connection>();
        handler = (_, connection) -> connected.add(connection);
        var socket = connect();
        socket.getOutputStream().write(frame("hello"));
        var connection = connected.poll(5, TimeUnit.SECONDS);
        assertThat(connection).isNotNull();
        var closed = new CountDownLatch(1);
        connection.onClosed(loops.lane("broker-a"), closed::countDown);
        var done = new CountDownLatch(3);
        // More than the socket takes: it is still queued when the client leaves.
        connection.push(MemorySegment.NULL, List.of(Arena.ofAuto().allocate(16 << 20)), done::countDown);
        assertThat(socket.getInputStream().read()).isZero();
        socket.close();
        assertThat(closed.await(5, TimeUnit.SECONDS)).isTrue();
        connection.push(MemorySegment.NULL, List.of(Arena.global().allocate(100_000)), done::countDown);
        connection.push(MemorySegment.NULL, List.of(Arena.global().allocate(10)), done::countDown);
        assertThat(done.await(5, TimeUnit.SECONDS)).isTrue();
        var closedAlready = new CountDownLatch(1);
        connection.onClosed(loops.lane("broker-a"), closedAlready::countDown);
        assertThat(closedAlready.await(5, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void the_requests_of_a_client_that_does_not_read_wait_and_it_is_closed_in_the_end() throws Exception {
        var served = new LinkedBlockingQueue<String>();
        handler = (_, connection) -> {
            served.add("served");
            connection.push(MemorySegment.ofArray(new byte[64 * 1024]));
        };
        var socket = connect();
        var requests = ByteBuffer.allocate(900 * 8);
        for (int i = 0; i < 900; i++) requests.put(frame("pull"));
        socket.getOutputStream().write(requests.array());
        awaitCount(ServerMetric.CLIENT_STALLED_CLOSED, 1);
        assertThat(served.size()).isLessThan(200);
        assertThat(meter.count(ServerMetric.CLIENT_READING_PAUSED)).isPositive();
    }

    @Test
    void one_way_requests_that_wait_behind_unread_responses_outlive_their_connection() throws Exception {
        var response = Arena.ofAuto().allocate(32 << 20);
        FrameHandler talkative = (frame, from) -> {
            int opaque = FrameHead.read(frame).orElseThrow().opaque();
            if (opaque == 1) from.push(response.asSlice(0, 4), List.of(response.asSlice(4)), () -> {});
            received.add("request " + opaque);
        };
        var requests = ByteBuffer.allocate(FRAME_LIMIT);
        for (int opaque = 1; opaque <= 3; opaque++)
            requests.put(request(10, opaque == 3 ? Frame.ONE_WAY : 0, opaque, "x", 0));
        var patience = Duration.ofMinutes(5);
        var limits = new RemotingLimits(
                3, 10, FRAME_LIMIT, 8 << 20, patience, patience, 64 * 1024, 64 << 20, patience, 64 << 20, List.of());
        try (var other = new Listener(
                loops, limits, () -> openFiles, PortTls.OFF, talkative, new SystemClock(), meter, memory)) {
            address = other.listen(new Address("127.0.0.1", 0));
            var socket = connect();
            socket.getOutputStream().write(requests.array(), 0, requests.position());
            assertThat(received.take()).isEqualTo("request 1");
            // Once a later client has been served, the first no longer waits for its turn, only behind its response.
            connect().getOutputStream().write(request(10, 0, 4, "x", 0));
            assertThat(received.take()).isEqualTo("request 4");

            socket.close();

            Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> received.contains("request 3"));
        }
    }

    @Test
    void the_requests_of_a_client_that_does_not_read_its_responses_are_not_buffered() throws Exception {
        var limits = new RemotingLimits(
                3,
                10,
                FRAME_LIMIT,
                8 << 20,
                Duration.ofSeconds(30),
                Duration.ofSeconds(30),
                64 * 1024,
                1 << 20,
                Duration.ofSeconds(3),
                1 << 20,
                List.of());
        FrameHandler talkative = (_, connection) -> connection.push(MemorySegment.ofArray(new byte[64 * 1024]));
        try (var other = new Listener(
                loops,
                limits,
                () -> openFiles,
                PortTls.OFF,
                talkative,
                new SystemClock(),
                meter,
                MemoryBudget.standard())) {
            var bound = other.listen(new Address("127.0.0.1", 0));
            var socket = new Socket(bound.host(), bound.port());
            sockets.add(socket);
            var requests = frame("x".repeat(4000));
            assertThatThrownBy(() -> {
                        while (true) socket.getOutputStream().write(requests);
                    })
                    .isInstanceOf(IOException.class);
        }
        awaitCount(ServerMetric.CLIENT_STALLED_CLOSED, 1);
        assertThat(meter.count(ServerMetric.CLIENT_INBOUND_FULL)).isZero();
    }

    @Test
    void late_answers_are_dropped_as_soon_as_they_pass_the_outbound_limit() throws Exception {
        var queued = new LinkedBlockingQueue<Boolean>();
        handler = (_, connection) -> {
            for (int i = 0; i < 17; i++) connection.push(MemorySegment.ofArray(new byte[64 * 1024]));
            queued.add(meter.count(ServerMetric.CLIENT_STALLED_CLOSED) == 0);
            connection.push(MemorySegment.ofArray(new byte[1]));
            queued.add(meter.count(ServerMetric.CLIENT_STALLED_CLOSED) == 0);
        };
        connect().getOutputStream().write(frame("pop"));
        assertThat(List.of(queued.take(), queued.take())).containsExactly(true, false);
    }

    @Test
    void the_connection_with_the_most_unread_bytes_is_closed_at_the_total_outbound_limit() throws Exception {
        var connections = new ArrayList<Connection>();
        var closed = new LinkedBlockingQueue<Long>();
        handler = (_, connection) -> {
            connections.add(connection);
            if (connections.size() < 3) return;
            for (var each : connections) each.push(MemorySegment.ofArray(new byte[900 * 1024]));
            connection.push(MemorySegment.ofArray(new byte[1]));
            closed.add(meter.count(ServerMetric.CLIENT_STALLED_CLOSED));
        };
        for (int i = 0; i < 3; i++) connect().getOutputStream().write(frame("pop"));
        assertThat(closed.take()).isEqualTo(1);
    }

    @Test
    void a_client_that_reads_slowly_gets_everything() throws Exception {
        handler = (_, connection) -> connection.push(MemorySegment.ofArray(new byte[64 * 1024]));
        var socket = connect();
        var requests = ByteBuffer.allocate(300 * 8);
        for (int i = 0; i < 300; i++) requests.put(frame("pull"));
        socket.getOutputStream().write(requests.array());
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> meter.count(ServerMetric.CLIENT_READING_PAUSED) > 0);
        assertThat(socket.getInputStream().readNBytes(300 * 64 * 1024)).hasSize(300 * 64 * 1024);
    }

    @Test
    void large_pushes_from_other_threads_wait_in_counted_buffers() throws Exception {
        var connected = new LinkedBlockingQueue<Connection>();
        var goesOn = new CountDownLatch(1);
        handler = (_, connection) -> {
            connected.add(connection);
            await(goesOn);
        };
        var socket = connect();
        socket.getOutputStream().write(frame("hello"));
        var connection = connected.take();
        var text = "x".repeat(20_000);
        var response = MemorySegment.ofArray(frame(text));

        connection.push(response);
        connection.push(response.asSlice(0, 9), List.of(response.asSlice(9)), () -> received.add("given back"));

        assertThat(memory.usedBytes(MemoryShare.NETWORK)).isEqualTo(2 * response.byteSize());
        assertThat(received).containsExactly("given back");
        goesOn.countDown();
        assertThat(List.of(readFrame(socket), readFrame(socket))).containsOnly(text);
        Awaitility.await().until(() -> memory.usedBytes(MemoryShare.NETWORK) == 0);
    }

    @Test
    void pushes_from_other_threads_keep_their_order() throws Exception {
        var connected = new LinkedBlockingQueue<Connection>();
        handler = (_, connection) -> connected.add(connection);
        var socket = connect();
        socket.getOutputStream().write(frame("hello"));
        var connection = connected.poll(5, TimeUnit.SECONDS);
        assertThat(connection).isNotNull();
        for (int i = 0; i < 100; i++) connection.push(MemorySegment.ofArray(frame("push " + i)));
        for (int i = 0; i < 100; i++) assertThat(readFrame(socket)).isEqualTo("push " + i);
        connection.close("the test is over");
        assertThat(isClosed(socket)).isTrue();
    }
}
