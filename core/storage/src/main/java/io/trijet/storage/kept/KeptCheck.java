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
    /// Of the bytes between the two frames.
    private final CRC32C between = new CRC32C();
    /// Of all bytes after the first frame: in a file whose records are archived, of the index.
    private final CRC32C afterHead = new CRC32C();

    private long position;

    KeptCheck(long fileBytes) {
        this.fileBytes = fileBytes;
    }

    /// How many bytes were added.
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

    /// Those of the next bytes that lie in `[from, to)` of the file.
    MemorySegment part(MemorySegment bytes, long from, long to) {
        long begin = Math.clamp(from - position, 0, bytes.byteSize());
        long end = Math.clamp(to - position, begin, bytes.byteSize());
        return bytes.asSlice(begin, end - begin);
    }

    /// What is wrong with a file of this shape, once all its bytes were added. The frame of an archived file has no
    /// checksum of the index alone: without `indexChecksum` only its frames are checked.
    Optional<String> fault(KeptShape shape, OptionalInt indexChecksum) {
        assert isDone() : "only " + position + " of " + fileBytes + " bytes were checked";
        var frame = shape.encode();
        if (head.mismatch(frame) >= 0 || tail.mismatch(frame) >= 0) return Optional.of("one of its frames is damaged");
        boolean isSound = fileBytes == shape.fileBytes()
                ? (int) between.getValue() == shape.wholeCrc()
                : indexChecksum.isEmpty() || (int) afterHead.getValue() == indexChecksum.getAsInt();
        return isSound ? Optional.empty() : Optional.of("its checksum does not match");
    }
}
