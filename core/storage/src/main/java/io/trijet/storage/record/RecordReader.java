// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.record;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Iterates over records in memory, oldest first, without allocating.
///
/// Always checks that each record is complete, of a known kind and at the position in its header. `verifying` also
/// checks each checksum and the record chain. Owned by its caller.
///
/// ```java
/// try (var view = log.view(position, maxBytes)) {
///     var records = RecordReader.verifying(view.bytes(), position);
///     while (records.next()) apply(records.kind(), records.term(), records.position(), records.payload());
/// }
/// ```
public final class RecordReader {
    private final MemorySegment bytes;
    private final long base;

    /// Null if checksums are skipped.
    private final @Nullable Verifier verifier;

    private long offset = -1;
    private long next;
    private RecordKind kind = RecordKind.PADDING;

    /// The reusable objects that compute checksums. `buffer` is a view of the reader's input.
    private record Verifier(CRC32C scratch, ByteBuffer buffer) {}

    private RecordReader(MemorySegment bytes, long position, boolean verify) {
        this.bytes = bytes;
        this.base = position;
        this.verifier = verify ? new Verifier(new CRC32C(), bytes.asByteBuffer()) : null;
    }

    /// Returns a reader that skips checksums, for bytes that this process wrote or has already verified.
    public static RecordReader trusting(MemorySegment bytes, long position) {
        return new RecordReader(bytes, position, false);
    }

    /// Returns a reader that verifies each record's checksum and its link to the previous record, for bytes from a
    /// disk or another member.
    public static RecordReader verifying(MemorySegment bytes, long position) {
        return new RecordReader(bytes, position, true);
    }

    /// Advances to the next record, or returns false at the end. Throws without advancing if the next record is
    /// incomplete or corrupt.
    public boolean next() throws CorruptRecordException {
        if (next == bytes.byteSize()) return false;
        var fault = RecordCheck.structure(bytes, next, base + next);
        if (fault.isEmpty() && verifier != null) fault = checkContent(verifier);
        if (fault.isPresent())
            throw new CorruptRecordException(base + next, fault.get().message());
        kind = RecordKind.of(RecordLayout.kind(bytes, next)).orElseThrow();
        offset = next;
        next = offset + size();
        return true;
    }

    private Optional<RecordFault> checkContent(Verifier with) {
        int size = (int) RecordLayout.aligned(RecordLayout.length(bytes, next));
        int computed = RecordLayout.checksum(with.scratch(), with.buffer(), (int) next, size);
        int stored = RecordLayout.crc(bytes, next);
        if (computed != stored) return Optional.of(RecordFault.wrongChecksum(stored, computed));
        boolean chained = offset < 0 || RecordLayout.previous(bytes, next) == crc();
        return chained
                ? Optional.empty()
                : Optional.of(RecordFault.wrongChain(RecordLayout.previous(bytes, next), crc()));
    }

    public RecordKind kind() {
        return kind;
    }

    public long term() {
        return RecordLayout.term(bytes, offset);
    }

    /// Returns the position of the record in the log.
    public long position() {
        return base + offset;
    }

    /// Returns the position after the record.
    public long end() {
        return base + next;
    }

    /// Returns the size of the record in the log, header and alignment included.
    public long size() {
        return RecordLayout.aligned(RecordLayout.length(bytes, offset));
    }

    public int crc() {
        return RecordLayout.crc(bytes, offset);
    }

    /// Returns the checksum of the preceding record.
    public int previous() {
        return RecordLayout.previous(bytes, offset);
    }

    /// Returns the position of the payload's first byte, from which a message's physical offset is computed.
    public long payloadPosition() {
        return position() + RecordLayout.PAYLOAD;
    }

    /// Returns the payload as a slice of the reader's input, with the same lifetime.
    public MemorySegment payload() {
        return bytes.asSlice(payloadOffset(), payloadBytes());
    }

    /// Returns the reader's whole input, for callers that read payloads without creating a slice for each.
    public MemorySegment input() {
        return bytes;
    }

    /// Returns the index of the payload's first byte in `input`.
    public long payloadOffset() {
        return offset + RecordLayout.PAYLOAD;
    }

    public int payloadBytes() {
        return RecordLayout.length(bytes, offset) - RecordLayout.HEADER_BYTES;
    }
}
