// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.message.MessageId;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The outcome of a request, as a value. A sender inside the node receives it unchanged; for a remoting client or
/// another member, `ResultCodec` encodes it as a response. Rejections, and results without a dedicated type, are a
/// `Response`.
public sealed interface Result
        permits Response,
                Result.Sent,
                Result.Popped,
                Result.Available,
                Result.Acknowledged,
                Result.Invisible,
                Result.Routed,
                Result.Throttled,
                Result.Unknown {

    /// Returns the `ResponseCode`.
    default int code() {
        return ResponseCode.SUCCESS;
    }

    /// Returns the error message for users, or null if there is none.
    default @Nullable String remark() {
        return null;
    }

    /// The result of a send whose messages were appended starting at `queueOffset`. A code other than success, such
    /// as `FLUSH_SLAVE_TIMEOUT`, means that they are not committed yet.
    record Sent(
            int code,
            @Nullable String remark,
            int queueId,
            long queueOffset,
            List<MessageId> ids,
            @Nullable String transactionId,
            @Nullable String recallHandle)
            implements Result {}

    /// The stored messages that a pop assigned to a consumer, grouped by queue and in offset order. The receiver
    /// owns the bytes. `left` is the number of messages not yet popped.
    record Popped(long poppedMillis, long invisibleMillis, long left, List<MemorySegment> messages) implements Result {
        public long bytes() {
            long bytes = 0;
            for (var message : messages) bytes += message.byteSize();
            return bytes;
        }
    }

    /// Reports whether a pop would find messages. `isFull` means that this request did not wait, because too many
    /// others are waiting.
    record Available(boolean hasMessages, boolean isFull) implements Result {}

    /// The result of a committed batch of acknowledgements. `spent` has the indexes of the entries that failed
    /// because their receipt handles are no longer valid.
    record Acknowledged(BitSet spent) implements Result {}

    /// The times in a message's receipt handle after its invisible time has changed.
    record Invisible(long poppedMillis, long invisibleMillis) implements Result {}

    /// A topic's route. For a FIFO topic, `original` is its initial set of queues, which is needed to map message
    /// groups to queues (`KeyPlacement`).
    record Routed(TopicRoute route, Optional<QueueSet> original) implements Result {}

    /// The result of a pop that exceeded a quota. Usage is within the quota again after `waitNanos`.
    record Throttled(long waitNanos) implements Result {
        @Override
        public int code() {
            return ResponseCode.SYSTEM_BUSY;
        }
    }

    /// The request may or may not have been executed. For a remoting client, the broker closes the connection
    /// instead of sending this result.
    record Unknown(String remark) implements Result {
        @Override
        public int code() {
            return ResponseCode.SERVICE_NOT_AVAILABLE;
        }
    }
}
