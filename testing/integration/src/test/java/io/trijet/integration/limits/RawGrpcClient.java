// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static java.nio.charset.StandardCharsets.US_ASCII;

import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.Status;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// One HTTP/2 connection to the gRPC port of a node of a test, which can leave a request incomplete, or stop reading
/// responses. It has no time-outs and retries, and is light enough to open thousands. Thread-safe.
///
/// ```
/// frame:  length (3) | type (1) | flags (1) | stream (4) | payload
/// ```
final class RawGrpcClient implements AutoCloseable {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final short INITIAL_WINDOW_SIZE = 4;
    private static final int DEFAULT_WINDOW_BYTES = 65_535;
    private static final int MAX_FRAME_BYTES = 16_384;

    private final Socket socket;
    private final Map<Integer, Call> calls = new LinkedHashMap<>();
    private String clientId;
    private int nextStream = 1;
    private int window = DEFAULT_WINDOW_BYTES;
    private volatile boolean answersPings = true;
    private volatile boolean isClosed;

    private static final class Call {
        final CompletableFuture<Status> status = new CompletableFuture<>();
        final ByteArrayOutputStream response = new ByteArrayOutputStream();
        final ByteBuffer unsent;
        int window = DEFAULT_WINDOW_BYTES;

        Call(ByteBuffer unsent) {
            this.unsent = unsent;
        }
    }

    RawGrpcClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /// For a connected socket with TLS or other options.
    RawGrpcClient(Socket socket) throws IOException {
        this.socket = socket;
        clientId = "raw@" + socket.getLocalPort();
        socket.setTcpNoDelay(true);
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        acceptPerCall(Integer.MAX_VALUE);
        write(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(0, Integer.MAX_VALUE - DEFAULT_WINDOW_BYTES));
        Thread.startVirtualThread(this::readFrames);
    }

    /// Sets the flow control window of all calls: the rest of a longer response stays in the node.
    synchronized void acceptPerCall(int bytes) throws IOException {
        write(
                SETTINGS,
                0,
                0,
                ByteBuffer.allocate(6).putShort(0, INITIAL_WINDOW_SIZE).putInt(2, bytes));
    }

    /// Sets the client id of the following calls.
    synchronized void callAs(String id) {
        clientId = id;
    }

    void ignorePings() {
        answersPings = false;
    }

    /// Completes with the status in the response, or fails if the connection ends first.
    CompletableFuture<Status> call(GrpcRequest request) {
        return callPartly(request, request.bytes().capacity());
    }

    /// Sends only the first bytes of the request.
    synchronized CompletableFuture<Status> callPartly(GrpcRequest request, int bytes) {
        var call = new Call(request.bytes().duplicate().limit(bytes));
        int stream = nextStream;
        nextStream += 2;
        try {
            if (isClosed) throw new IOException("the connection is closed");
            calls.put(stream, call);
            write(HEADERS, END_HEADERS, stream, headers(request.method()));
            sendData(stream, call);
        } catch (IOException e) {
            call.status.completeExceptionally(e);
        }
        return call.status;
    }

    /// HPACK literals without indexing, each shorter than 127 bytes.
    private ByteBuffer headers(String method) {
        String[][] all = {
            {":method", "POST"},
            {":scheme", "http"},
            {":path", "/apache.rocketmq.v2.MessagingService/" + method},
            {"content-type", "application/grpc"},
            {"grpc-timeout", "10M"},
            {"x-mq-client-id", clientId}
        };
        var block = ByteBuffer.allocate(256);
        for (var header : all) {
            block.put((byte) 0);
            for (var text : header) block.put((byte) text.length()).put(text.getBytes(US_ASCII));
        }
        return block.flip();
    }

    private void sendData(int stream, Call call) throws IOException {
        var unsent = call.unsent;
        while (unsent.hasRemaining() && window > 0 && call.window > 0) {
            int count = Math.min(Math.min(unsent.remaining(), MAX_FRAME_BYTES), Math.min(window, call.window));
            int end = unsent.position() + count;
            write(DATA, end == unsent.capacity() ? END_STREAM : 0, stream, unsent.slice(unsent.position(), count));
            unsent.position(end);
            window -= count;
            call.window -= count;
        }
    }

    private void write(int type, int flags, int stream, ByteBuffer payload) throws IOException {
        var frame = ByteBuffer.allocate(9 + payload.remaining());
        frame.putInt(payload.remaining() << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload);
        socket.getOutputStream().write(frame.array());
    }

    private void readFrames() {
        try (var in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 2048))) {
            while (true) {
                int lengthAndType = in.readInt();
                int flags = in.readByte();
                int stream = in.readInt();
                var payload = new byte[lengthAndType >>> 8];
                in.readFully(payload);
                received(lengthAndType & 0xff, flags, stream, payload);
            }
        } catch (IOException e) {
            closed(e);
        }
    }

    private synchronized void received(int type, int flags, int stream, byte[] payload) throws IOException {
        var call = calls.get(stream);
        if (type == SETTINGS && flags != ACK) write(SETTINGS, ACK, 0, ByteBuffer.allocate(0));
        else if (type == PING && answersPings) write(PING, ACK, 0, ByteBuffer.wrap(payload));
        else if (type == WINDOW_UPDATE && stream == 0) {
            window += ByteBuffer.wrap(payload).getInt();
            for (var each : calls.entrySet()) sendData(each.getKey(), each.getValue());
        } else if (type == WINDOW_UPDATE && call != null) {
            call.window += ByteBuffer.wrap(payload).getInt();
            sendData(stream, call);
        } else if (type == DATA && call != null) call.response.writeBytes(payload);
        else if (type == HEADERS && call != null && (flags & END_STREAM) != 0) {
            call.status.complete(statusIn(ByteBuffer.wrap(call.response.toByteArray())));
            calls.remove(stream);
        }
    }

    /// Every kind of response has its status in field 1. A call that the node aborted has none.
    private static Status statusIn(ByteBuffer parts) throws IOException {
        for (int at = 0; at < parts.limit(); at += GrpcRequest.PREFIX_BYTES + parts.getInt(at + 1)) {
            var part = HeartbeatResponse.parseFrom(parts.slice(at + GrpcRequest.PREFIX_BYTES, parts.getInt(at + 1)));
            if (part.hasStatus()) return part.getStatus();
        }
        return Status.getDefaultInstance();
    }

    private synchronized void closed(IOException why) {
        isClosed = true;
        calls.values().forEach(call -> call.status.completeExceptionally(why));
        calls.clear();
    }

    boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
