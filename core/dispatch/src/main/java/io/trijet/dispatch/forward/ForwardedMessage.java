// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import io.trijet.environment.Address;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Limits;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Messages between members about forwarded requests. The client's frame follows the header unchanged.
///
/// ```
///  0      1       9
///  ├ kind ┼ boot 8 ┼ id 8 ┤                                                   closed, given back, cancelled
///  ├ kind ┼ boot 8 ┼ id 8 ┼ frame … ┤                                         answer
///  ├ kind ┼ boot 8 ┼ id 8 ┼ shard 1 ┼ budget ms 4 ┼ port 4 ┼ host 2, … ┼ frame … ┤  request
/// ```
/// `boot` identifies the requesting process and `id` its request.
sealed interface ForwardedMessage {
    int HEAD_BYTES = 17;

    /// The limits for decoding a `frame`. Those for clients apply only where a request enters the cluster: a gRPC
    /// filter can make a header of 6 MiB, forwarding adds fields, and a response can exceed `frame-limit`.
    Limits FRAME_LIMITS = new Limits(
            32 << 20,
            8 << 20,
            2 * Limits.DEFAULT.headerFields(),
            Limits.DEFAULT.bodyBytes(),
            Limits.DEFAULT.propertiesBytes(),
            Limits.DEFAULT.topicChars(),
            Limits.DEFAULT.derivedTopicChars(),
            Limits.DEFAULT.groupChars(),
            Limits.DEFAULT.batchMessages());

    long boot();

    long id();

    /// A forwarded request. `onBehalfOf` is the client's address. `frame` is valid only during the receiver's call.
    record Request(long boot, long id, int shard, int budgetMillis, Address onBehalfOf, MemorySegment frame)
            implements ForwardedMessage {}

    record Answer(long boot, long id, MemorySegment frame) implements ForwardedMessage {}

    /// The client's connection must be closed, because the outcome of the request is unknown.
    record Closed(long boot, long id) implements ForwardedMessage {}

    /// The request was not and will not be executed, so it may be sent to the current leader.
    record GivenBack(long boot, long id) implements ForwardedMessage {}

    /// The forwarding node will not relay a response to this pop. Sent to the leader, from feature level 6 on.
    record Cancelled(long boot, long id) implements ForwardedMessage {}

    /// Encodes the header, which is everything except the frame.
    default MemorySegment head() {
        return switch (this) {
            case Request request -> requestHead(request);
            case Answer _ -> written(begin(2, 0));
            case Closed _ -> written(begin(3, 0));
            case GivenBack _ -> written(begin(4, 0));
            case Cancelled _ -> written(begin(5, 0));
        };
    }

    private MemorySegment requestHead(Request request) {
        var host = request.onBehalfOf.host().getBytes(StandardCharsets.UTF_8);
        var head = begin(1, 11 + host.length);
        head.put((byte) request.shard).putInt(request.budgetMillis).putInt(request.onBehalfOf.port());
        head.putShort((short) host.length).put(host);
        return written(head);
    }

    private static MemorySegment written(ByteBuffer full) {
        return MemorySegment.ofBuffer(full.flip());
    }

    private ByteBuffer begin(int kind, int more) {
        return ByteBuffer.allocate(HEAD_BYTES + more)
                .put((byte) kind)
                .putLong(boot())
                .putLong(id());
    }

    /// Decodes a message; returns empty if it is malformed.
    static Optional<ForwardedMessage> decode(MemorySegment message) {
        if (message.byteSize() < HEAD_BYTES) return Optional.empty();
        var bytes = message.asByteBuffer();
        int kind = bytes.get();
        long boot = bytes.getLong();
        long id = bytes.getLong();
        return switch (kind) {
            case 1 -> request(boot, id, bytes, message);
            case 2 -> Optional.of(new Answer(boot, id, message.asSlice(HEAD_BYTES)));
            case 3 -> Optional.of(new Closed(boot, id));
            case 4 -> Optional.of(new GivenBack(boot, id));
            case 5 -> Optional.of(new Cancelled(boot, id));
            default -> Optional.empty();
        };
    }

    private static Optional<ForwardedMessage> request(long boot, long id, ByteBuffer bytes, MemorySegment message) {
        if (bytes.remaining() < 11) return Optional.empty();
        int shard = bytes.get();
        int budget = bytes.getInt();
        int port = bytes.getInt();
        int hostBytes = bytes.getShort();
        boolean isSound = shard >= 0
                && budget >= 0
                && port >= 0
                && port <= 65_535
                && hostBytes > 0
                && hostBytes <= bytes.remaining();
        if (!isSound) return Optional.empty();
        var from = bytes.position();
        var host = HeapBytes.text(message.asSlice(from, hostBytes));
        var frame = message.asSlice(from + hostBytes);
        return Optional.of(new Request(boot, id, shard, budget, new Address(host, port), frame));
    }
}
