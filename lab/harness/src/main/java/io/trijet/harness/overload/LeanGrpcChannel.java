// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.SendMessageResponse;
import io.trijet.environment.Address;
import io.trijet.harness.bench.Quietly;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// A gRPC connection that writes pre-encoded sends without waiting for responses. It has as much of HTTP/2 (RFC 9113)
/// as that takes: it obeys the connection's window and the limit on streams, and does not decode response headers. A
/// request is one frame, which must fit a stream's initial window.
///
/// ```
///  ├ length (3) ┼ type (1) ┼ flags (1) ┼ stream (4) ┼ payload ┤
/// ```
final class LeanGrpcChannel implements SendChannel {
    static final int MAX_BODY_BYTES = 16_000;
    /// The size of a gRPC message's prefix: the compression flag and the length.
    static final int PREFIX_BYTES = 5;

    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int MAX_CONCURRENT_STREAMS = 3;
    private static final int INITIAL_WINDOW_BYTES = 65_535;
    private static final int RECEIVE_WINDOW_BYTES = 1 << 30;
    /// The maximum number of calls in flight, which bounds this client's memory.
    private static final int MAX_CALLS = 100_000;

    private final OfferRound round;
    private final LeanSocket link;
    private final GrpcSendTemplate template;
    private final Map<Integer, Call> callsByStream = new ConcurrentHashMap<>();
    private final AtomicLong windowBytes = new AtomicLong(INITIAL_WINDOW_BYTES);
    private final Thread sender = Thread.currentThread();
    /// The current limit on calls in flight; 0, so that nothing is sent, until the server's settings arrive.
    /// Written by the reading thread.
    private volatile long maxCalls;
    /// The id of the next stream. Owned by the sending thread.
    private int nextStream = 1;
    /// The bytes received since the last window update. Owned by the reading thread.
    private int receivedBytes;

    private record Call(int number, long startNanos, ByteArrayOutputStream response) {}

    private LeanGrpcChannel(OfferRound round, LeanSocket link, GrpcSendTemplate template) {
        this.round = round;
        this.link = link;
        this.template = template;
    }

    static SendChannel.Source to(String endpoint, int bodyBytes) {
        return round -> {
            var channel = new LeanGrpcChannel(
                    round, LeanSocket.connect(Address.parse(endpoint)), new GrpcSendTemplate(endpoint, bodyBytes));
            channel.link.out().writeBytes(PREFACE);
            channel.write(SETTINGS, 0, 0, new byte[0]);
            channel.write(WINDOW_UPDATE, 0, 0, bytesOf(RECEIVE_WINDOW_BYTES));
            channel.link.startReading(round, channel::readFrame);
            return channel;
        };
    }

    @Override
    public void send(int number, long startNanos) throws IOException {
        var request = template.request(round.offer().id(), number, round.epochMillis(startNanos));
        while (windowBytes.get() < request.length || callsByStream.size() >= maxCalls) {
            if (link.socket().isClosed()) throw new IOException("the connection is closed");
            flush();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        windowBytes.addAndGet(-request.length);
        callsByStream.put(nextStream, new Call(number, startNanos, new ByteArrayOutputStream(0)));
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(startNanos + SendLedger.TIMEOUT_NANOS - round.nowNanos());
        write(HEADERS, END_HEADERS, nextStream, template.headers(Math.max(1, leftMillis)));
        write(DATA, END_STREAM, nextStream, request);
        nextStream += 2;
    }

    private synchronized void write(int type, int flags, int stream, byte[] payload) throws IOException {
        link.out()
                .write(ByteBuffer.allocate(FRAME_HEADER_BYTES)
                        .putInt(payload.length << 8 | type)
                        .put((byte) flags)
                        .putInt(stream)
                        .array());
        link.out().write(payload);
    }

    /// Writes a connection-level frame on another thread, because the reader must continue while writes are
    /// blocked.
    private void reply(int type, int flags, byte[] payload) {
        Thread.startVirtualThread(() -> {
            try {
                write(type, flags, 0, payload);
                flush();
            } catch (IOException _) {
                Quietly.close(this);
            }
        });
    }

    private void readFrame() throws IOException {
        int lengthAndType = link.in().readInt();
        int flags = link.in().readUnsignedByte();
        int stream = link.in().readInt();
        var payload = new byte[lengthAndType >>> 8];
        link.in().readFully(payload);
        if (stream == 0) onConnectionFrame(lengthAndType & 0xff, flags, ByteBuffer.wrap(payload));
        else onStreamFrame(lengthAndType & 0xff, flags, stream, payload);
    }

    private void onConnectionFrame(int type, int flags, ByteBuffer payload) throws IOException {
        if (type == GOAWAY) throw new IOException("the server sent GOAWAY");
        if (type == WINDOW_UPDATE) windowBytes.addAndGet(payload.getInt());
        if (type == PING && flags != ACK)
            reply(
                    PING,
                    ACK,
                    ByteBuffer.allocate(Long.BYTES).putLong(payload.getLong(0)).array());
        if (type == SETTINGS && flags != ACK) onSettings(payload);
        LockSupport.unpark(sender);
    }

    private void onSettings(ByteBuffer settings) {
        long limit = maxCalls == 0 ? MAX_CALLS : maxCalls;
        while (settings.hasRemaining()) {
            int key = settings.getShort();
            long value = Integer.toUnsignedLong(settings.getInt());
            if (key == MAX_CONCURRENT_STREAMS) limit = Math.min(MAX_CALLS, value);
        }
        maxCalls = limit;
        reply(SETTINGS, ACK, new byte[0]);
    }

    private void onStreamFrame(int type, int flags, int stream, byte[] payload) throws IOException {
        if (type == DATA) received(payload.length);
        var call = callsByStream.get(stream);
        if (call == null) return;
        if (type == DATA) call.response.writeBytes(payload);
        if (type != RST_STREAM && (flags & END_STREAM) == 0) return;
        callsByStream.remove(stream);
        round.ended(call.number, outcome(call.response.toByteArray()), call.startNanos);
        if (callsByStream.size() + 1L == maxCalls) LockSupport.unpark(sender);
    }

    private void received(int bytes) {
        receivedBytes += bytes;
        if (receivedBytes < RECEIVE_WINDOW_BYTES / 2) return;
        reply(WINDOW_UPDATE, 0, bytesOf(receivedBytes));
        receivedBytes = 0;
    }

    private static SendEnd outcome(byte[] response) throws IOException {
        if (response.length < PREFIX_BYTES) return SendEnd.failed("the call ended without a response");
        var code = SendMessageResponse.parser()
                .parseFrom(response, PREFIX_BYTES, response.length - PREFIX_BYTES)
                .getStatus()
                .getCode();
        if (code == Code.OK) return SendEnd.ACKNOWLEDGED;
        return code == Code.TOO_MANY_REQUESTS ? SendEnd.BUSY : SendEnd.failed(code.name());
    }

    private static byte[] bytesOf(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }

    @Override
    public void flush() throws IOException {
        link.out().flush();
    }

    @Override
    public void close() throws IOException {
        link.socket().close();
    }
}
