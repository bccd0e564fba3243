// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.trijet.environment.MemoryShare;
import io.trijet.session.call.CallListener;
import io.trijet.session.call.Method;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A client begins thousands of calls, and grants no window for their responses.
@Timeout(60)
final class UnreadRejectionsTest {
    private static final int CALLS = TransportRig.CALLS + ConnectionLimits.MAX_UNSENT + 100;
    private static final byte[] NO_WINDOW = {0, Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, 0, 0, 0, 0};
    private static final byte[] CANCEL = {0, 0, 0, 8};

    private static final CallListener SILENT = new CallListener() {
        @Override
        public void request(byte[] bytes) {}

        @Override
        public void halfClose() {}

        @Override
        public void cancel() {}
    };

    private final TransportRig rig = new TransportRig(Duration.ofMinutes(10), true, (_, _, _, _) -> SILENT);
    private final Socket socket = rig.connectRaw();
    private final OutputStream out = new BufferedOutputStream(socket.getOutputStream());
    private final DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));

    UnreadRejectionsTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        socket.close();
        rig.close();
    }

    @Test
    void further_calls_are_reset_and_frames_of_closed_streams_get_no_reply() throws IOException {
        out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        write(Http2FrameTypes.SETTINGS, 0, 0, NO_WINDOW);
        var headers = (literal(":path", Method.SEND_MESSAGE.path()) + literal("content-type", "application/grpc"))
                .getBytes(StandardCharsets.US_ASCII);

        for (int i = 0; i < CALLS; i++) write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 2 * i + 1, headers);
        assertThat(resets()).hasSize(100).containsOnly(Http2Error.ENHANCE_YOUR_CALM);

        write(Http2FrameTypes.DATA, Http2Flags.END_STREAM, 2 * CALLS - 1, new byte[5]);
        for (int i = 0; i < CALLS; i++) write(Http2FrameTypes.RST_STREAM, 0, 2 * i + 1, CANCEL);
        write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 2 * CALLS + 1, headers);
        assertThat(resets()).isEmpty();

        socket.close();
        await().until(() ->
                rig.memory.usedBytes(MemoryShare.REQUESTS) + rig.memory.usedBytes(MemoryShare.NETWORK) == 0);
    }

    private static String literal(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    private void write(int type, int flags, int stream, byte[] payload) throws IOException {
        out.write(ByteBuffer.allocate(9)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .array());
        out.write(payload);
    }

    /// Those that the frames written so far cause, also in the tasks that follow their reading.
    private List<Http2Error> resets() throws IOException {
        var codes = new ArrayList<Http2Error>();
        ping(codes);
        assertThat(rig.accepted()).as("its loop has run its tasks").hasSize(1);
        ping(codes);
        return codes;
    }

    private void ping(List<Http2Error> resets) throws IOException {
        write(Http2FrameTypes.PING, 0, 0, new byte[8]);
        out.flush();
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(5);
            var payload = ByteBuffer.wrap(in.readNBytes(lengthAndType >>> 8));
            if ((byte) lengthAndType == Http2FrameTypes.PING) return;
            if ((byte) lengthAndType == Http2FrameTypes.RST_STREAM) resets.add(Http2Error.valueOf(payload.getInt()));
        }
    }
}
