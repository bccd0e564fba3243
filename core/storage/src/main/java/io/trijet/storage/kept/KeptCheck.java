// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.CRC32C;

/// Checks every byte of one kept file while the file is read in order: for the scrubber, for a transfer to or from
/// another member, and for an upload to the archive.
///
/// Owned by its caller.
final class KeptCheck {
    private final long fileBytes;
    private final MemorySegment head = MemorySegment.ofArray(new byte[KeptShape.BYTES]);
    private final MemorySegment tail = MemorySegment.ofArray(new byte[KeptShape.BYTES]);
    /// The checksum of the bytes between the header and trailer frames.
    private final CRC32C between = new CRC32C();
    /// The checksum of all bytes after the file header. It is used to verify files that hold only an index because
    /// their records are archived.
    private final CRC32C afterHead = new CRC32C();

    private long position;

    KeptCheck(long fileBytes) {
        this.fileBytes = fileBytes;
    }

    /// Returns the number of bytes added so far.
    long position() {
        return position;
    }

    boolean isDone() {
        return position >= fileBytes;
    }

    /// Adds the next bytes of the file.
    void add(MemorySegment bytes) {
        long tailAt = fileBytes - KeptShape.BYTES;
        copy(bytes, head, 0);
        copy(bytes, tail, tailAt);
        between.update(part(bytes, KeptShape.BYTES, tailAt).asByteBuffer());
        afterHead.update(part(bytes, KeptShape.BYTES, fileBytes).asByteBuffer());
        position += bytes.byteSize();
    }

    private void copy(MemorySegment bytes, MemorySegment frame, long frameAt) {
        var part = part(bytes, frameAt, frameAt + KeptShape.BYTES);
        if (part.byteSize() > 0) frame.asSlice(Math.max(0, position - frameAt)).copyFrom(part);
    }

    /// Returns the part of `bytes`, the next chunk to be added, that is within the file range `[from, to)`.
    MemorySegment part(MemorySegment bytes, long from, long to) {
        long begin = Math.clamp(from - position, 0, bytes.byteSize());
        long end = Math.clamp(to - position, begin, bytes.byteSize());
        return bytes.asSlice(begin, end - begin);
    }

    /// Returns the file's corruption, or empty if it is intact. All bytes must have been added.
    ///
    /// A file that holds only the index of archived records does not contain that index's checksum. Unless
    /// `indexChecksum` supplies it, only the header and trailer are verified.
    Optional<KeptFault> fault(KeptShape shape, OptionalInt indexChecksum) {
        assert isDone() : "only " + position + " of " + fileBytes + " bytes were checked";
        var frame = shape.encode();
        if (head.mismatch(frame) >= 0 || tail.mismatch(frame) >= 0) return Optional.of(KeptFault.FRAME);
        boolean isSound = fileBytes == shape.fileBytes()
                ? (int) between.getValue() == shape.wholeCrc()
                : indexChecksum.isEmpty() || (int) afterHead.getValue() == indexChecksum.getAsInt();
        return isSound ? Optional.empty() : Optional.of(KeptFault.CHECKSUM);
    }
}
