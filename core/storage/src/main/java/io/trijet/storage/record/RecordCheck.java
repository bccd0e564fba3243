// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.record;

import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// Checks whether bytes are the record that belongs at a position. Returns the reason if not, else nothing.
/// Pure.
///
/// Lengths come from a disk or a network, so they are checked before use.
public final class RecordCheck {
    private RecordCheck() {}

    /// Checks that there is a whole record at `offset` with this `position` and a known kind.
    static Optional<RecordFault> structure(MemorySegment bytes, long offset, long position) {
        return header(bytes, offset, bytes.byteSize() - offset, position);
    }

    /// Checks a record like `structure`, from its header alone. `room` is the number of bytes available after
    /// `offset`; `bytes` need only contain the header.
    public static Optional<RecordFault> header(MemorySegment bytes, long offset, long room, long position) {
        if (room < RecordLayout.HEADER_BYTES)
            return Optional.of(new RecordFault("only " + room + " bytes are left for a header"));
        int length = RecordLayout.length(bytes, offset);
        if (length < RecordLayout.HEADER_BYTES)
            return Optional.of(new RecordFault("length " + length + " is less than the header size of 32"));
        if (RecordLayout.aligned(length) > room)
            return Optional.of(new RecordFault("length " + length + " exceeds the " + room + " bytes left"));
        long claimed = RecordLayout.position(bytes, offset);
        if (claimed != position) return Optional.of(RecordFault.wrongPosition(claimed));
        int kind = RecordLayout.kind(bytes, offset);
        if (RecordKind.of(kind).isEmpty()) return Optional.of(RecordFault.unknownKind(kind));
        return Optional.empty();
    }
}
