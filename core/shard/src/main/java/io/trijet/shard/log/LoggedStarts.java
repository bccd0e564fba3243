// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;

/// The payload of a `TOPIC_START` record: topics, and the position from which each is served. Pure.
///
/// ```
///  ├ position 8 ┼ length 2 ┼ topic ┤ …
/// ```
final class LoggedStarts {
    private static final int FIXED_BYTES = Long.BYTES + Short.BYTES;

    private LoggedStarts() {}

    static int encodedBytes(SortedMap<String, Long> starts) {
        int size = 0;
        for (var topic : starts.keySet()) size += FIXED_BYTES + topic.getBytes(StandardCharsets.UTF_8).length;
        return size;
    }

    static byte[] encode(SortedMap<String, Long> starts) {
        var out = ByteBuffer.allocate(encodedBytes(starts));
        starts.forEach((topic, start) -> {
            var name = topic.getBytes(StandardCharsets.UTF_8);
            out.putLong(start).putShort((short) name.length).put(name);
        });
        return out.array();
    }

    static SortedMap<String, Long> decode(MemorySegment payload) throws IOException {
        var in = payload.asByteBuffer();
        var starts = new TreeMap<String, Long>();
        while (in.hasRemaining()) {
            boolean hasLength = in.remaining() >= FIXED_BYTES;
            long start = hasLength ? in.getLong() : 0;
            int length = hasLength ? Short.toUnsignedInt(in.getShort()) : Integer.MAX_VALUE;
            if (length > in.remaining())
                throw new IOException("a record of topic starts ends in the middle of a topic");
            var name = new byte[length];
            in.get(name);
            starts.put(new String(name, StandardCharsets.UTF_8), start);
        }
        return starts;
    }
}
