// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_WINDOW_SIZE;
import static io.netty.handler.codec.http2.Http2Flags.END_HEADERS;
import static io.netty.handler.codec.http2.Http2Flags.END_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.PING;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.grpc.wire.Code;
import io.trijet.session.call.CallListener;
import io.trijet.session.call.Caller;
import io.trijet.session.call.Method;
import io.trijet.session.call.Responder;
import io.trijet.session.call.Statuses;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Answers that bypass Netty's encoder obey the settings and windows of a client that writes its own frames.
@Timeout(60)
final class SmallResponsesTest {
    private static final int HEADER_TABLE_SIZE = 1;
    private static final int INITIAL_WINDOW_SIZE = 4;

    private record Frame(int type, int flags, String payload) {}

    private final BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
    private final TransportRig rig = new TransportRig(Duration.ofMinutes(10), true, this::open);
    private final Socket socket = rig.connectRaw();
    private int stream = -1;

    SmallResponsesTest() throws IOException {}

    private CallListener open(Method method, Caller caller, OptionalLong timeoutNanos, Responder responder) {
        return new CallListener() {
            @Override
            public void request(byte[] bytes) {
                answers.add(() -> method.reject(responder, Statuses.of(Code.OK, "x".repeat(500))));
            }

            @Override
            public void halfClose() {}

            @Override
            public void cancel() {}
        };
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        rig.close();
    }

    private void write(int type, int flags, int streamId, byte[] payload) throws IOException {
        var frame = ByteBuffer.allocate(9 + payload.length).putInt(payload.length << 8 | type);
        socket.getOutputStream()
                .write(frame.put((byte) flags).putInt(streamId).put(payload).array());
    }

    private Frame next(int... types) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        while (true) {
            int head = in.readInt();
            int flags = in.readUnsignedByte();
            in.skipNBytes(Integer.BYTES);
            var frame = new Frame(head & 0xFF, flags, new String(in.readNBytes(head >>> 8), ISO_8859_1));
            for (int type : types) if (frame.type == type) return frame;
        }
    }

    private void greet(int setting, int value) throws IOException {
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        var settings = ByteBuffer.allocate(6).putShort((short) setting).putInt(value);
        write(SETTINGS, 0, 0, settings.array());
    }

    /// A heartbeat, which the service answers from another thread.
    private void call() throws IOException, InterruptedException {
        var block = new ByteArrayOutputStream();
        String[] headers = {
            ":method", "POST", ":scheme", "http", ":path", Method.HEARTBEAT.path(), "content-type", "application/grpc"
        };
        for (int i = 0; i < headers.length; i++) {
            if (i % 2 == 0) block.write(0);
            block.write(headers[i].length());
            block.writeBytes(headers[i].getBytes(ISO_8859_1));
        }
        stream += 2;
        write(HEADERS, END_HEADERS, stream, block.toByteArray());
        write(DATA, END_STREAM, stream, new byte[5]);
        answers.take().run();
    }

    /// The data that the server sends before it has answered two pings.
    private int readData() throws IOException {
        int bytes = 0;
        for (int pings = 0; pings < 2; pings++) {
            write(PING, 0, 0, new byte[8]);
            for (var frame = next(DATA, PING); frame.type == DATA; frame = next(DATA, PING))
                bytes += frame.payload.length();
        }
        return bytes;
    }

    private void widen(int streamId) throws IOException {
        write(WINDOW_UPDATE, 0, streamId, ByteBuffer.allocate(4).putInt(1 << 20).array());
    }

    @Test
    void responses_wait_for_the_flow_control_window_of_the_connection() throws Exception {
        greet(INITIAL_WINDOW_SIZE, DEFAULT_WINDOW_SIZE);
        call();
        int one = readData();
        int count = DEFAULT_WINDOW_SIZE / one + 10;
        for (int i = 1; i < count; i++) call();

        assertThat(one + readData()).isEqualTo(DEFAULT_WINDOW_SIZE);
        widen(0);
        assertThat(DEFAULT_WINDOW_SIZE + readData()).isEqualTo(count * one);
    }

    @Test
    void responses_wait_for_the_flow_control_window_of_their_stream() throws Exception {
        greet(INITIAL_WINDOW_SIZE, 100);
        call();

        assertThat(readData()).isEqualTo(100);
        widen(stream);
        assertThat(readData()).isGreaterThan(400);
    }

    @Test
    void a_client_without_a_header_table_gets_the_size_update_first() throws Exception {
        greet(HEADER_TABLE_SIZE, 0);
        call();

        assertThat(next(HEADERS).payload.codePointAt(0)).isEqualTo(0x20);
    }

    @Test
    void each_response_has_literal_headers_then_data_then_trailers() throws Exception {
        greet(INITIAL_WINDOW_SIZE, DEFAULT_WINDOW_SIZE);
        for (int i = 0; i < 2; i++) {
            call();
            assertThat(next(HEADERS, DATA).payload).as("literal").endsWith("application/grpc");
            assertThat(next(HEADERS, DATA).type).isEqualTo(DATA);
            assertThat(next(HEADERS, DATA).flags).isEqualTo(END_HEADERS | END_STREAM);
        }
    }
}
