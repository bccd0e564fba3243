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

    /// A `ResponseCode`.
    default int code() {
        return ResponseCode.SUCCESS;
    }

    /// What is wrong, for users.
    default @Nullable String remark() {
        return null;
    }

    /// The messages of a send are stored from `queueOffset` on. Any other code than success says why they are not safe
    /// yet.
    record Sent(
            int code,
            @Nullable String remark,
            int queueId,
            long queueOffset,
            List<MessageId> ids,
            @Nullable String transactionId,
            @Nullable String recallHandle)
            implements Result {}

    /// Stored messages that now belong to a consumer, queue by queue and in the order of their offsets. The receiver
    /// owns the bytes. `left` counts the messages that nobody has popped yet.
    record Popped(long poppedMillis, long invisibleMillis, long left, List<MemorySegment> messages) implements Result {
        public long bytes() {
            long bytes = 0;
            for (var message : messages) bytes += message.byteSize();
            return bytes;
        }
    }

    /// Whether a pop would find messages. `isFull`: too many requests wait, so this one did not.
    record Available(boolean hasMessages, boolean isFull) implements Result {}

    /// A batch of acknowledgements is safe, except for the entries with these indexes: their handles are spent.
    record Acknowledged(BitSet spent) implements Result {}

    /// The times in a message's receipt handle after its invisible time has changed.
    record Invisible(long poppedMillis, long invisibleMillis) implements Result {}

    /// A topic's route. `original` is the set of queues over which its message groups were first spread.
    record Routed(TopicRoute route, Optional<QueueSet> original) implements Result {}

    /// A pop was not served because of a quota, which is kept again after this time.
    record Throttled(long waitNanos) implements Result {
        @Override
        public int code() {
            return ResponseCode.SYSTEM_BUSY;
        }
    }

    /// The request may or may not have been executed. A remoting client finds its connection closed instead.
    record Unknown(String remark) implements Result {
        @Override
        public int code() {
            return ResponseCode.SERVICE_NOT_AVAILABLE;
        }
    }
}
