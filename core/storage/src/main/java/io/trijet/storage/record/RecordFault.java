// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.record;

/// The reason why some bytes are not the record that belongs at their position.
public record RecordFault(String message) {
    /// Returns the fault of a length that is less than the size of a header.
    public static RecordFault tooShort(int length) {
        return new RecordFault(length == 0 ? "it is empty" : "length " + length);
    }

    public static RecordFault wrongPosition(long claimed) {
        return new RecordFault("it claims position " + claimed);
    }

    public static RecordFault unknownKind(int kind) {
        return new RecordFault("unknown kind " + kind);
    }

    public static RecordFault wrongChecksum(int stored, int computed) {
        return new RecordFault("checksum mismatch: " + hex(stored) + " in the header, " + hex(computed) + " computed");
    }

    public static RecordFault wrongChain(int stored, int expected) {
        return new RecordFault("it follows a record with checksum " + hex(stored) + ", not " + hex(expected));
    }

    public static RecordFault lowerTerm(long term, long previousTerm) {
        return new RecordFault("term " + term + " after term " + previousTerm);
    }

    private static String hex(int value) {
        return Integer.toHexString(value);
    }
}
