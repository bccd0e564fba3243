// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.protocol.Result;
import io.trijet.protocol.message.ReceiptHandle;
import java.util.Optional;

/// The receipt handle of gRPC clients: that of the remoting protocol plus the message's location, which is needed to
/// dead-letter it.
record Handle(
        long poppedMillis, long invisibleMillis, String broker, int queueId, long queueOffset, long physicalOffset) {
    String write() {
        return receipt().write() + " " + physicalOffset;
    }

    ReceiptHandle receipt() {
        return new ReceiptHandle(queueOffset, poppedMillis, invisibleMillis, broker, queueId, queueOffset);
    }

    /// Parses a receipt handle; returns empty if the text is malformed.
    static Optional<Handle> read(String text) {
        int last = text.lastIndexOf(' ');
        if (last < 0) return Optional.empty();
        return ReceiptHandle.read(text.substring(0, last)).flatMap(receipt -> {
            try {
                return Optional.of(new Handle(
                        receipt.poppedMillis(),
                        receipt.invisibleMillis(),
                        receipt.broker(),
                        receipt.queueId(),
                        receipt.queueOffset(),
                        Long.parseLong(text.substring(last + 1))));
            } catch (NumberFormatException _) {
                return Optional.empty();
            }
        });
    }

    /// Returns the handle that is valid after the broker has changed the message's invisible time.
    Handle changed(Result.Invisible times) {
        return new Handle(times.poppedMillis(), times.invisibleMillis(), broker, queueId, queueOffset, physicalOffset);
    }
}
