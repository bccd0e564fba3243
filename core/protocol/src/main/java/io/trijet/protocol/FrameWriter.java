// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;

/// Encodes frames into one reused buffer, for lanes that respond to many requests.
///
/// Owned by one lane or thread. A result is valid until the next call.
public final class FrameWriter {
    private static final int INITIAL_BYTES = 256;

    private final ByteSink sink = new ByteSink(INITIAL_BYTES);
    private final ByteSink sentFields = new ByteSink(0);

    /// Encodes a result as a response. For a send, the most frequent request, even the fields' buffer is reused.
    public MemorySegment result(ReplyFormat format, Result result) {
        if (!(result instanceof Result.Sent sent)) return response(format, ResultCodec.write(result));
        try {
            return response(format, ResultCodec.write(sent, new Fields.Builder(sentFields)));
        } finally {
            sentFields.clear();
        }
    }

    /// Encodes a response in the format that the request's sender expects.
    public MemorySegment response(ReplyFormat format, Response response) {
        head(format, response, response.body().byteSize());
        sink.put(response.body());
        return finish();
    }

    /// Encodes a response without its body. The caller must send `bodyBytes` of body after it.
    public MemorySegment responseHead(ReplyFormat format, Response response, long bodyBytes) {
        head(format, response, bodyBytes);
        return finish();
    }

    /// Encodes any frame unchanged.
    public MemorySegment frame(Frame frame) {
        write(frame, frame.body().byteSize());
        sink.put(frame.body());
        return finish();
    }

    private MemorySegment finish() {
        var frame = sink.toSegment();
        sink.clear();
        return frame;
    }

    private void head(ReplyFormat format, Response response, long bodyBytes) {
        var encoding = format.encodingOf(response.code());
        if (encoding == HeaderEncoding.ROCKETMQ) {
            reservePrefix();
            BinaryHeader.encode(response, format.opaque(), sink);
            fillPrefix(encoding, bodyBytes);
            return;
        }
        var frame = new Frame(
                encoding,
                response.code(),
                Language.JAVA,
                FrameCodec.VERSION,
                format.opaque(),
                Frame.RESPONSE,
                response.remark(),
                response.fields(),
                Response.NO_BODY);
        write(frame, bodyBytes);
    }

    private void write(Frame frame, long bodyBytes) {
        reservePrefix();
        switch (frame.encoding()) {
            case JSON -> JsonHeader.encode(frame, sink);
            case ROCKETMQ -> BinaryHeader.encode(frame, sink);
        }
        fillPrefix(frame.encoding(), bodyBytes);
    }

    private void reservePrefix() {
        sink.clear();
        sink.putInt(0);
        sink.putInt(0);
    }

    private void fillPrefix(HeaderEncoding encoding, long bodyBytes) {
        int headerBytes = sink.size() - FrameCodec.PREFIX_BYTES;
        sink.setInt(0, Math.toIntExact(4 + headerBytes + bodyBytes));
        sink.setInt(4, encoding.wireCode() << 24 | headerBytes);
    }
}
