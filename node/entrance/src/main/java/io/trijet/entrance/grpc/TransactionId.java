// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import java.util.Optional;

/// Names a half message by its place, so that any node can decide the transaction. Clients only hand it back.
record TransactionId(String broker, long queueOffset, long physicalOffset) {
    private static final int PARTS = 3;

    String write() {
        return broker + " " + queueOffset + " " + physicalOffset;
    }

    /// Empty if the text is none.
    static Optional<TransactionId> read(String text) {
        var parts = text.split(" ", -1);
        if (parts.length != PARTS) return Optional.empty();
        try {
            return Optional.of(new TransactionId(parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2])));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }
}
