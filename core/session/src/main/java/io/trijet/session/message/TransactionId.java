// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.message;

import java.util.Optional;

/// Identifies a half message by its location, so that any node can decide the transaction. Opaque to clients.
public record TransactionId(String broker, long queueOffset, long physicalOffset) {
    private static final int PARTS = 3;

    public String write() {
        return broker + " " + queueOffset + " " + physicalOffset;
    }

    /// Parses a transaction id; returns empty if the text is malformed.
    public static Optional<TransactionId> read(String text) {
        var parts = text.split(" ", PARTS + 1);
        if (parts.length != PARTS) return Optional.empty();
        try {
            return Optional.of(new TransactionId(parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2])));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }
}
