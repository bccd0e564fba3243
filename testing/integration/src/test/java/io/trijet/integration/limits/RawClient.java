// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Language;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;

/// One remoting connection to a node of a test, without the official client's limits, retries and time-outs.
/// One thread may write while another reads.
final class RawClient implements AutoCloseable {
    private static final int PATIENCE_MILLIS = (int) TestCluster.PATIENCE.toMillis();

    /// The header of a response to a batch has an id for each message.
    private static final Limits RESPONSES =
            new Limits(16 << 20, 4 << 20, 128, 4 << 20, Short.MAX_VALUE, 127, 255, 120, 65_536);

    private final Socket socket;
    private final DataInputStream in;

    RawClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /// For a connected socket with TLS or other options.
    RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(PATIENCE_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 2048));
    }

    /// In `fields`, names and values alternate.
    static Frame request(int code, byte[] body, String... fields) {
        return new Frame(
                HeaderEncoding.ROCKETMQ,
                code,
                Language.JAVA,
                FrameCodec.VERSION,
                0,
                0,
                null,
                Fields.of(fields),
                MemorySegment.ofArray(body));
    }

    static Frame send(String topic, int queueId, byte[] body) {
        return request(RequestCode.SEND_MESSAGE_V2, body)
                .withFields(Fields.builder()
                        .add("a", "raw")
                        .add("b", topic)
                        .add("c", "TBW102")
                        .add("d", 4)
                        .add("e", queueId)
                        .add("f", 0)
                        .add("g", System.currentTimeMillis())
                        .add("h", 0)
                        .add("i", "WAIT\u0001true\u0002")
                        .build());
    }

    /// Encodes a request with a binary header, unless its code is too large for that.
    static byte[] encode(Frame request, int opaque) {
        var encoding = request.code() > Short.MAX_VALUE ? HeaderEncoding.JSON : request.encoding();
        var numbered = new Frame(
                encoding,
                request.code(),
                request.language(),
                request.version(),
                opaque,
                request.flag(),
                request.remark(),
                request.fields(),
                request.body());
        return FrameCodec.encode(numbered).toArray(ValueLayout.JAVA_BYTE);
    }

    Frame call(Frame request) throws IOException {
        write(encode(request, 0));
        return read();
    }

    /// Writes all requests without waiting for a response, and returns the responses in the order of their arrival.
    List<Frame> pipeline(int count, IntFunction<Frame> requests) throws IOException {
        var _ = startWriting(count, requests);
        var responses = new ArrayList<Frame>();
        while (responses.size() < count) responses.add(read());
        return responses;
    }

    /// Writes on another thread, because the node may stop reading. A request's opaque is its index.
    Future<?> startWriting(int count, IntFunction<Frame> requests) {
        var writing = new FutureTask<>(() -> {
            var out = new BufferedOutputStream(socket.getOutputStream(), 64 << 10);
            for (int i = 0; i < count; i++) out.write(encode(requests.apply(i), i));
            out.flush();
            return count;
        });
        Thread.startVirtualThread(writing);
        return writing;
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /// Returns the next response, and skips the node's own requests. Throws if the node has closed the connection.
    Frame read() throws IOException {
        while (true) {
            var frame = decode(readFrame());
            if (frame.isResponse()) return frame;
        }
    }

    /// Reads a response with a binary header, and returns it unless it reports success. Decoding millions of
    /// successful responses would take minutes.
    Optional<Frame> readError() throws IOException {
        var bytes = readFrame();
        int code = ByteBuffer.wrap(bytes).getShort(FrameCodec.PREFIX_BYTES);
        return code == ResponseCode.SUCCESS ? Optional.empty() : Optional.of(decode(bytes));
    }

    private byte[] readFrame() throws IOException {
        int length = in.readInt();
        var bytes = ByteBuffer.allocate(4 + length).putInt(length).array();
        in.readFully(bytes, 4, length);
        return bytes;
    }

    private static Frame decode(byte[] bytes) {
        try {
            return FrameCodec.decode(MemorySegment.ofArray(bytes), RESPONSES);
        } catch (MalformedFrameException e) {
            throw new AssertionError("the node sent a malformed frame", e);
        }
    }

    /// True if the node has closed the connection. Discards what has arrived.
    boolean isClosedByNode() throws IOException {
        socket.setSoTimeout(1);
        try {
            in.transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (SocketTimeoutException open) {
            socket.setSoTimeout(PATIENCE_MILLIS);
            return false;
        } catch (SocketException reset) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
