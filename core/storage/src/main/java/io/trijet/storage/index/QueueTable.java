// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The table of a run of consume queues: lists every known queue and its entries in the run.
///
/// Per queue: topic length i16, topic, queue id i32, first offset i64, first entry i32, count i32, checksum
/// i32. First offset plus count is the queue's end when the run was written.
public final class QueueTable {
    private static final int FIXED_BYTES = 2 + 4 + 8 + 4 + 4 + 4;

    /// The table row of one queue.
    public record Line(QueueKey key, long firstOffset, long firstEntry, int count, int checksum) {}

    private QueueTable() {}

    /// Returns the encoded size of a queue's table row.
    static int bytes(QueueKey queue) {
        return FIXED_BYTES + queue.topic().getBytes(StandardCharsets.UTF_8).length;
    }

    public static MemorySegment write(List<Line> lines) {
        int size = 0;
        var topics = new ArrayList<byte[]>(lines.size());
        for (var line : lines) {
            var topic = line.key().topic().getBytes(StandardCharsets.UTF_8);
            topics.add(topic);
            size += FIXED_BYTES + topic.length;
        }
        var out = ByteBuffer.allocate(size);
        for (int i = 0; i < lines.size(); i++) {
            var line = lines.get(i);
            out.putShort((short) topics.get(i).length)
                    .put(topics.get(i))
                    .putInt(line.key().queueId());
            out.putLong(line.firstOffset())
                    .putInt((int) line.firstEntry())
                    .putInt(line.count())
                    .putInt(line.checksum());
        }
        return MemorySegment.ofArray(out.array());
    }

    /// Validates an encoded table, and returns the total size of the index entries that it lists. Returns -1 if the
    /// table is malformed, or if a queue's entries do not directly follow those of the previous queue.
    public static long dataBytes(MemorySegment table) {
        var in = table.asByteBuffer();
        long entries = 0;
        while (in.hasRemaining()) {
            int topicBytes = in.remaining() < FIXED_BYTES ? in.remaining() : Short.toUnsignedInt(in.getShort());
            if (topicBytes > in.remaining() - (FIXED_BYTES - 2)) return -1;
            in.position(in.position() + topicBytes + 4 + 8);
            long firstEntry = in.getInt();
            int count = in.getInt();
            in.getInt();
            boolean follows = count >= 0 && (count == 0 || firstEntry == entries);
            if (!follows) return -1;
            entries += count;
        }
        return entries * EntryLayout.BYTES;
    }

    /// Reads the table, which `dataBytes` has checked.
    public static List<Line> read(MemorySegment table) {
        var in = table.asByteBuffer();
        var lines = new ArrayList<Line>();
        while (in.hasRemaining()) {
            var topic = new byte[Short.toUnsignedInt(in.getShort())];
            in.get(topic);
            var key = new QueueKey(new String(topic, StandardCharsets.UTF_8), in.getInt());
            lines.add(new Line(key, in.getLong(), in.getInt(), in.getInt(), in.getInt()));
        }
        return lines;
    }

    /// Returns the offset of each line in a checked table, followed by the table's size.
    public static int[] lineBounds(MemorySegment table) {
        var in = table.asByteBuffer();
        var bounds = IntStream.builder();
        for (int at = 0; at < in.limit(); at += FIXED_BYTES + Short.toUnsignedInt(in.getShort(at))) bounds.add(at);
        return bounds.add(in.limit()).build().toArray();
    }

    /// Returns the first `lineCount` lines of a checked table, or all if it has fewer.
    static MemorySegment head(MemorySegment table, int lineCount) {
        var in = table.asByteBuffer();
        int at = 0;
        for (int i = 0; i < lineCount && at < in.limit(); i++) at += FIXED_BYTES + Short.toUnsignedInt(in.getShort(at));
        return table.asSlice(0, at);
    }

    /// Finds the queue's line among validated `lines` without decoding the others. Returns null if it is absent.
    static @Nullable Line find(MemorySegment lines, QueueKey queue) {
        var topic = ByteBuffer.wrap(queue.topic().getBytes(StandardCharsets.UTF_8));
        var in = lines.asByteBuffer();
        for (int at = 0; at < in.limit(); ) {
            int topicBytes = Short.toUnsignedInt(in.getShort(at));
            if (in.getInt(at + 2 + topicBytes) == queue.queueId()
                    && in.slice(at + 2, topicBytes).equals(topic)) {
                in.position(at + 2 + topicBytes + 4);
                return new Line(queue, in.getLong(), in.getInt(), in.getInt(), in.getInt());
            }
            at += FIXED_BYTES + topicBytes;
        }
        return null;
    }
}
