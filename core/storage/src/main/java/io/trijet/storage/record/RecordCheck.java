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
    static Optional<String> structure(MemorySegment bytes, long offset, long position) {
        return header(bytes, offset, bytes.byteSize() - offset, position);
    }

    /// Checks a record like `structure`, from its header alone. `room` is the number of bytes available after
    /// `offset`; `bytes` need only contain the header.
    public static Optional<String> header(MemorySegment bytes, long offset, long room, long position) {
        if (room < RecordLayout.HEADER_BYTES) return Optional.of("only " + room + " bytes are left for a header");
        int length = RecordLayout.length(bytes, offset);
        if (length < RecordLayout.HEADER_BYTES)
            return Optional.of("length " + length + " is less than the header size of 32");
        if (RecordLayout.aligned(length) > room)
            return Optional.of("length " + length + " exceeds the " + room + " bytes left");
        long claimed = RecordLayout.position(bytes, offset);
        if (claimed != position) return Optional.of("it claims position " + claimed);
        int kind = RecordLayout.kind(bytes, offset);
        if (RecordKind.of(kind).isEmpty()) return Optional.of("unknown kind " + kind);
        return Optional.empty();
    }

    /// Returns the error message for a checksum mismatch.
    public static String wrongChecksum(int stored, int computed) {
        return "checksum mismatch: " + hex(stored) + " in the header, " + hex(computed) + " computed";
    }

    static Optional<String> wrongChain(int stored, int expected) {
        return Optional.of("it follows a record with checksum " + hex(stored) + ", not " + hex(expected));
    }

    private static String hex(int value) {
        return Integer.toHexString(value);
    }
}
