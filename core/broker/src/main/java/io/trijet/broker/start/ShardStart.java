// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.start;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.state.GroupStart;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/// One shard's part of a `GroupStart`, with offsets by queue id. Immutable.
///
/// As a response, it has the header field `decided`, and a body with 8 bytes for each offset, big-endian.
public record ShardStart(boolean isDecided, List<Long> offsets) {
    static final ShardStart OLDEST = new ShardStart(true, List.of());

    private static final String DECIDED = "decided";

    /// Creates the part, without the zeros at the end of `offsets`.
    public ShardStart {
        int count = offsets.size();
        while (count > 0 && offsets.get(count - 1) == 0) count--;
        offsets = List.copyOf(offsets.subList(0, count));
    }

    static ShardStart of(GroupStart start, int shard) {
        return new ShardStart(start.isDecided(), start.offsetsOn(shard));
    }

    /// Returns the offset at which the group starts in the queue, or 0 for its oldest message.
    long offsetIn(int queueId) {
        return queueId < offsets.size() ? offsets.get(queueId) : 0;
    }

    Response toResponse() {
        var body = ByteBuffer.allocate(Long.BYTES * offsets.size());
        offsets.forEach(body::putLong);
        return Response.ok(Fields.builder().add(DECIDED, isDecided).build(), MemorySegment.ofArray(body.array()));
    }

    /// Reads a response. Returns empty if the request has failed.
    static Optional<ShardStart> read(Optional<Frame> response) {
        return response.filter(frame -> frame.code() == ResponseCode.SUCCESS).map(frame -> {
            var body = frame.body().asByteBuffer().asLongBuffer();
            var offsets = LongStream.generate(body::get).limit(body.remaining());
            return new ShardStart(
                    Boolean.parseBoolean(frame.fields().get(DECIDED)),
                    offsets.boxed().toList());
        });
    }
}
