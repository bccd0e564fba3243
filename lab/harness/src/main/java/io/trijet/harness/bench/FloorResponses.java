// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.FrameHead;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Response;
import io.trijet.protocol.Result;
import io.trijet.protocol.ResultCodec;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/// Generates the minimal responses that the official client needs from a broker: for each request on one connection,
/// the same successful response with the request's `opaque`. The rest of the JSON header is ignored. Not thread-safe.
final class FloorResponses {
    private static final byte[] OPAQUE = "\"opaque\":".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] RESPONSE = response();

    /// Prefix and header of the current request, as far as they have arrived.
    private final ByteBuffer head = ByteBuffer.allocate(1 << 16).limit(FrameCodec.PREFIX_BYTES);

    private ByteBuffer responses = ByteBuffer.allocateDirect(1 << 12);
    private int bodyLeft;

    /// Encodes the response that Trijet would send for one message, so that the client does the same work.
    private static byte[] response() {
        var id = "7F000001" + "0".repeat(24);
        var sent = new Result.Sent(0, null, 0, 0, List.of(MessageId.parse(id)), id, null);
        var fields = ResultCodec.write(sent).fields();
        return FrameCodec.encode(new Frame(
                        HeaderEncoding.ROCKETMQ,
                        0,
                        Language.JAVA,
                        FrameCodec.VERSION,
                        0,
                        Frame.RESPONSE,
                        null,
                        fields,
                        Response.NO_BODY))
                .toArray(ValueLayout.JAVA_BYTE);
    }

    /// Consumes the bytes in `received`, and returns a response for each request that is now complete. The buffer
    /// is valid until the next call.
    ByteBuffer to(ByteBuffer received) {
        responses.clear();
        while (received.hasRemaining()) {
            if (head.hasRemaining()) readHead(received);
            int skipped = Math.min(bodyLeft, received.remaining());
            received.position(received.position() + skipped);
            bodyLeft -= skipped;
            if (!head.hasRemaining() && bodyLeft == 0) respond();
        }
        return responses.flip();
    }

    private void readHead(ByteBuffer received) {
        int bytes = Math.min(head.remaining(), received.remaining());
        received.get(head.array(), head.position(), bytes);
        if (head.position(head.position() + bytes).hasRemaining()) return;
        if (head.limit() == FrameCodec.PREFIX_BYTES) head.limit(FrameHead.bytes(MemorySegment.ofArray(head.array())));
        else bodyLeft = Integer.BYTES + head.getInt(0) - head.limit();
    }

    private void respond() {
        if (responses.remaining() < RESPONSE.length)
            responses = ByteBuffer.allocateDirect(2 * responses.capacity()).put(responses.flip());
        int at = responses.position();
        responses.put(RESPONSE).putInt(at + SendTemplate.OPAQUE, opaque());
        head.clear().limit(FrameCodec.PREFIX_BYTES);
    }

    /// Parses the request's `opaque` field. Searches from the end of the header, because the client sorts the
    /// fields by name.
    private int opaque() {
        var bytes = head.array();
        int at = head.limit();
        while (bytes[at - 1] != ':' || !Arrays.equals(bytes, at - OPAQUE.length, at, OPAQUE, 0, OPAQUE.length)) at--;
        int opaque = 0;
        for (; bytes[at] >= '0' && bytes[at] <= '9'; at++) opaque = 10 * opaque + bytes[at] - '0';
        return opaque;
    }
}
