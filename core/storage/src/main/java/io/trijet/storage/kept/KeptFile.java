// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.storage.index.TopicStarts;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One immutable file of records that were copied out of the log's range `[from, to)`, with its own index.
///
/// ```
///  ├ frame 64 ┼ records … ┼ keys … ┼ places … ┼ entries … ┼ table … ┼ table … ┼ frame 64 ┤
/// ```
///
/// Records are stored exactly as in the log, in log order. A place is a record's position in the log and among the
/// records of this file, 8 bytes each. Keys (`KeptKeys`) point to places; older files have no keys, and are rewritten.
/// Entries are those of the consume queues (`EntryLayout`), queue by queue as the table (`QueueTable`) lists them, with
/// the size of their messages where other tables have a checksum. Records, keys, entries and table have their own
/// checksums, and a wrong place is detected from the record that it points to. Without the frame or the table it would
/// be unknown what is missing, so both are stored twice. The whole-file CRC covers everything between the frames, for
/// members that receive a copy.
///
/// If the records are in the archive, the file holds everything except them.
///
/// This object is all that a node holds in memory for a file, so it is small; `KeptReader` reads the content. Owned by
/// the shard's lane.
final class KeptFile {
    /// The heap that a file takes, with its shape and its slot in the list of files.
    static final int HEAP_BYTES = 96;

    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    static final int PLACE_BYTES = 16;

    private static final int NAME_DIGITS = 20;
    private static final short NOT_MEASURED = -1;

    private final long sequence;
    private final KeptShape shape;
    private final boolean isArchived;
    private final QueueSets.QueueSet queues;
    /// The part of the log that this file serves, if newer files have replaced the rest.
    private @Nullable Range trimmed;
    /// The unexpired part of the records, as measured when `expiredTopicCount` of the file's topics had expired.
    private byte servedPercent;

    private short expiredTopicCount = NOT_MEASURED;

    private record Range(long from, long to) {}

    KeptFile(long sequence, KeptShape shape, boolean isArchived, QueueSets.QueueSet queues) {
        this.sequence = sequence;
        this.shape = shape;
        this.isArchived = isArchived;
        this.queues = queues;
    }

    static int checksum(MemorySegment bytes) {
        var crc = new CRC32C();
        crc.update(bytes.asByteBuffer());
        return (int) crc.getValue();
    }

    static String name(long sequence) {
        var digits = Long.toString(sequence);
        return "0".repeat(NAME_DIGITS - digits.length()) + digits;
    }

    String name() {
        return name(sequence);
    }

    /// Returns the path relative to the shard's directory, for messages to operators.
    String path() {
        return KeptMessages.DIRECTORY + "/" + name();
    }

    /// Returns the sequence number in the file's name. Newer files have higher numbers.
    long sequence() {
        return sequence;
    }

    KeptShape shape() {
        return shape;
    }

    QueueSets.QueueSet queues() {
        return queues;
    }

    /// Returns the start of the log range that this file serves.
    long from() {
        return trimmed == null ? shape.from() : trimmed.from;
    }

    /// Returns the exclusive end of the log range that this file serves.
    long to() {
        return trimmed == null ? shape.to() : trimmed.to;
    }

    /// Returns the size of the local file, which excludes archived records.
    long bytes() {
        return isArchived ? shape.indexFileBytes() : shape.fileBytes();
    }

    long dataBytes() {
        return shape.dataBytes();
    }

    /// Returns true if the file's records are only in the archive.
    boolean isArchived() {
        return isArchived;
    }

    /// Returns true if newer files have replaced part of this file's log range.
    boolean isTrimmed() {
        return trimmed != null;
    }

    /// Returns true if the file may contain an unexpired message, given each topic's start position. An archived
    /// file can only be deleted as a whole, so even the parts that newer files have replaced are considered.
    boolean isServed(ToLongFunction<String> starts) {
        long end = isArchived ? shape.to() : to();
        return queues.topics().mapToLong(starts).anyMatch(start -> start != TopicStarts.OF_THE_LOG && start < end);
    }

    /// Narrows the range to `[from, to)`, because other files hold the remaining records.
    void trim(long from, long to) {
        assert from() <= from && from < to && to <= to() : from + ".." + to + " outside " + path();
        trimmed = new Range(from, to);
        expiredTopicCount = NOT_MEASURED;
    }

    /// Returns a second instance for the same file on disk, which serves its range from `position` on.
    KeptFile partFrom(long position) {
        var part = new KeptFile(sequence, shape, isArchived, queues);
        part.trim(position, to());
        return part;
    }

    /// Remembers the size of the unexpired messages, which is valid while `expiredTopics` topics have expired.
    void measured(long servedBytes, int expiredTopics) {
        servedPercent =
                (byte) (servedBytes == 0 ? 0 : Math.clamp(100 * servedBytes / Math.max(1, dataBytes()), 1, 100));
        expiredTopicCount = (short) Math.min(expiredTopics, Short.MAX_VALUE);
    }

    boolean isMeasuredFor(int expiredTopics) {
        return expiredTopicCount == expiredTopics;
    }

    /// Returns the last measured size of the unexpired messages, accurate to one percent of the file.
    long servedBytes() {
        return Math.ceilDiv(dataBytes() * servedPercent, 100);
    }
}
