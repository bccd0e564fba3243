// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.util.Optional;

/// The receipt for one delivery of a popped message, in text form, with which its consumer acknowledges it (RocketMQ:
/// `ExtraInfoUtil`).
///
/// ```
/// firstOffset poppedMillis invisibleMillis reviveQueue retryMark brokerName queueId queueOffset
/// ```
/// Clients build it from the pop response. `poppedMillis` distinguishes one delivery of a message from the next.
public record ReceiptHandle(
        long firstOffset, long poppedMillis, long invisibleMillis, String broker, int queueId, long queueOffset) {
    /// The revive queue id in every handle. RocketMQ records pops in revive queues; Trijet has none.
    public static final int REVIVE_QUEUE = 0;
    /// The value of the handle's retry field, which is the same in all handles. In RocketMQ it means that the
    /// message is not from a retry topic.
    public static final String RETRY_MARK = "0";

    private static final int PARTS = 8;

    /// Parses a handle. Returns empty if it is malformed.
    public static Optional<ReceiptHandle> read(String text) {
        var parts = text.split(" ", PARTS + 1);
        if (parts.length < PARTS) return Optional.empty();
        try {
            return Optional.of(new ReceiptHandle(
                    Long.parseLong(parts[0]),
                    Long.parseLong(parts[1]),
                    Long.parseLong(parts[2]),
                    parts[5],
                    Integer.parseInt(parts[6]),
                    Long.parseLong(parts[7])));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    public String write() {
        return String.join(
                " ",
                Long.toString(firstOffset),
                Long.toString(poppedMillis),
                Long.toString(invisibleMillis),
                Integer.toString(REVIVE_QUEUE),
                RETRY_MARK,
                broker,
                Integer.toString(queueId),
                Long.toString(queueOffset));
    }
}
