// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.io.IOException;

/// The reasons to write to a disk, in order of priority: each must leave free space for those listed before it.
///
/// A failed write of the log or of a replica's state stops the node, so a writer asks `Disk.hasRoom` first, and waits
/// or rejects its request. As a disk fills, messages stop first, and the writes that free space stop last.
public enum DiskPurpose {
    /// A copy of data that would otherwise be lost: the damaged part of a log, or the files of a backup.
    RESCUE,
    /// A record that lets the log be deleted.
    DELETION,
    /// New content for existing bytes, such as a vote. It needs space only on a copy-on-write file system.
    OVERWRITE,
    /// A small file that makes a deletion, a repair or a new term crash-safe.
    METADATA,
    /// A snapshot that replaces the whole log, and the files that are built from it.
    SNAPSHOT,
    /// An index file or a checkpoint. The log cannot be deleted before they are written.
    INDEX,
    /// A leader's record that is no message, such as consumer offsets or a change of settings.
    STATE,
    /// Records that a follower copies, and the zeros that are preallocated for the log. They leave the reserve.
    LOG,
    /// A file that can wait: kept messages, a diverged tail, a spool, or a part of the archive.
    COPY,
    /// The copy of a pending delayed message, without which its segment cannot be deleted.
    DELAYED_COPY,
    /// A record that a client asks for. It leaves room in the log for the records that the broker writes by itself.
    MESSAGE,
    /// A delayed message that is delivered although sends are rejected.
    DELAYED_MESSAGE,
    /// A record that checks or ends a transaction although sends are rejected.
    TRANSACTION_END;

    public static final long DEFAULT_RESERVE_BYTES = 1 << 20;

    private static final long BLOCK_BYTES = 4 << 10;

    /// The space that a file system may need for a write, in addition to the data.
    private static final long OVERHEAD_BYTES = 64 << 10;

    private static final long LEFT_BY_INDEXES_BYTES = 256 << 10;
    private static final long LEFT_BY_DELAYED_COPIES_BYTES = 32 << 10;
    private static final long LEFT_BY_MESSAGES_BYTES = 64 << 10;
    private static final long LEFT_BY_DELAYED_MESSAGES_BYTES = 1 << 20;
    private static final int LEFT_BY_TRANSACTIONS_PERCENT = 1;

    /// Returns whether the bytes are appended to the log, and so may use the space that is preallocated for it.
    public boolean usesPreallocation() {
        return switch (this) {
            case DELETION, STATE, LOG, DELAYED_COPY, MESSAGE, DELAYED_MESSAGE -> true;
            case RESCUE, OVERWRITE, METADATA, SNAPSHOT, INDEX, COPY, TRANSACTION_END -> false;
        };
    }

    /// Returns the free space that a write for this purpose must leave on `disk`.
    public long leftBytes(Disk disk) throws IOException {
        return switch (this) {
            case RESCUE -> 0;
            case DELETION -> BLOCK_BYTES;
            case OVERWRITE, METADATA, SNAPSHOT -> OVERHEAD_BYTES;
            case INDEX -> LEFT_BY_INDEXES_BYTES;
            case STATE -> LEFT_BY_INDEXES_BYTES + OVERHEAD_BYTES;
            case LOG, COPY -> disk.reserveBytes();
            case DELAYED_COPY -> disk.reserveBytes() + LEFT_BY_DELAYED_COPIES_BYTES;
            case MESSAGE -> disk.reserveBytes() + LEFT_BY_MESSAGES_BYTES;
            case DELAYED_MESSAGE -> disk.reserveBytes() + LEFT_BY_DELAYED_MESSAGES_BYTES;
            case TRANSACTION_END -> disk.reserveBytes() + disk.totalBytes() / 100 * LEFT_BY_TRANSACTIONS_PERCENT;
        };
    }

    long roomBytes(Disk disk) throws IOException {
        if (this == OVERWRITE && disk.writesInPlace()) return Long.MAX_VALUE;
        return disk.usableBytes() - leftBytes(disk);
    }
}
