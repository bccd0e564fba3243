// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/// Layout of one consume queue entry on disk.
///
/// ```
///  0          8      12         16                       20      24
///  ├ position ┼ size ┼ tag hash ┼ position past record ¹ ┼ check ┤
/// ```
///
/// ¹ distance from the start of the record to the start of the message.
///
/// The checksum covers the other fields and the queue offset. Runs written by older versions have 0 there, which is
/// never a valid checksum; their entries are verified together, per queue.
public final class EntryLayout {
    public static final int BYTES = 24;

    private static final int POSITION = 0;
    private static final int SIZE = 8;
    private static final int TAG_HASH = 12;
    private static final int DISTANCE = 16;
    private static final int CHECK = 20;

    private EntryLayout() {}

    public static void write(MemorySegment target, long index, QueueEntry entry, long queueOffset) {
        write(target.asSlice(index * BYTES, BYTES).asByteBuffer(), 0, entry, queueOffset);
    }

    static void write(ByteBuffer target, int index, QueueEntry entry, long queueOffset) {
        int at = index * BYTES;
        long sizeAndTag = sizeAndTag(entry);
        int distance = (int) (entry.position() - entry.record());
        target.putLong(at + POSITION, entry.position());
        target.putLong(at + SIZE, sizeAndTag);
        target.putInt(at + DISTANCE, distance);
        target.putInt(at + CHECK, check(queueOffset, entry.position(), sizeAndTag, distance));
    }

    /// Returns the size and the tag hash as the one word that they form on disk.
    static long sizeAndTag(QueueEntry entry) {
        return (long) entry.size() << 32 | Integer.toUnsignedLong(entry.tagHash());
    }

    static void seal(MemorySegment target, long index, long queueOffset) {
        target.set(RunFile.INT, index * BYTES + CHECK, check(target, index, queueOffset));
    }

    static boolean isSealed(MemorySegment source, long index) {
        return source.get(RunFile.INT, index * BYTES + CHECK) != 0;
    }

    /// Returns true if the entry matches its checksum.
    public static boolean isSound(MemorySegment source, long index, long queueOffset) {
        return source.get(RunFile.INT, index * BYTES + CHECK) == check(source, index, queueOffset);
    }

    private static int check(MemorySegment source, long index, long queueOffset) {
        long at = index * BYTES;
        return check(
                queueOffset,
                source.get(RunFile.LONG, at + POSITION),
                source.get(RunFile.LONG, at + SIZE),
                source.get(RunFile.INT, at + DISTANCE));
    }

    private static int check(long queueOffset, long position, long sizeAndTag, int distance) {
        long mixed = KeyIndex.mix(KeyIndex.mix(KeyIndex.mix(queueOffset ^ position) ^ sizeAndTag) ^ distance);
        return (int) mixed == 0 ? 1 : (int) mixed;
    }

    public static QueueEntry read(MemorySegment source, long index) {
        long at = index * BYTES;
        long position = source.get(RunFile.LONG, at + POSITION);
        long record = position - source.get(RunFile.INT, at + DISTANCE);
        return new QueueEntry(
                record, position, source.get(RunFile.INT, at + SIZE), source.get(RunFile.INT, at + TAG_HASH));
    }
}
