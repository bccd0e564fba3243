// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.List;

/// One call of one client, with its start and end on one monotonic clock. `node` is the node that responded or received
/// the request.
public sealed interface ClientCall {
    Span span();

    String client();

    String node();

    /// The time from the start of a call until its response arrived or the client stopped waiting.
    record Span(long startedNanos, long endedNanos) {
        public Span {
            if (endedNanos < startedNanos)
                throw new IllegalArgumentException("ended at " + endedNanos + ", before its start at " + startedNanos);
        }
    }

    /// One attempt to send the message `id`, beginning with number 1. `queueOffset` and `position` (the
    /// message's start in the log) are only valid if `outcome` is OK or STORED. `digest` is a checksum of the
    /// body.
    record Send(
            Span span,
            String client,
            String node,
            String id,
            int attempt,
            int digest,
            QueueId queue,
            SendOutcome outcome,
            long queueOffset,
            long position)
            implements ClientCall {}

    /// A successful pull from queue offset `from`, with its messages.
    record Pull(Span span, String client, String node, String group, QueueId queue, long from, List<Message> messages)
            implements ClientCall {
        public Pull {
            messages = List.copyOf(messages);
        }
    }

    /// A pull from queue offset `from` was redirected to `to`.
    record Moved(Span span, String client, String node, String group, QueueId queue, long from, long to)
            implements ClientCall {}

    /// A commit of a group's offset. `isAnswered` is true if the broker accepted it.
    record OffsetCommit(
            Span span, String client, String node, String group, QueueId queue, long queueOffset, boolean isAnswered)
            implements ClientCall {}

    /// A group's progress as read from the broker.
    record OffsetRead(Span span, String client, String node, String group, QueueId queue, long queueOffset)
            implements ClientCall {}

    /// A queue's next offset as read from the broker.
    record MaxOffset(Span span, String client, String node, QueueId queue, long queueOffset) implements ClientCall {}

    /// A pop from all queues of a broker, which makes the returned messages invisible for `invisibleNanos`. Without
    /// a response, the messages that it took are unknown.
    record Pop(
            Span span,
            String client,
            String node,
            String group,
            String broker,
            long invisibleNanos,
            boolean isAnswered,
            List<Given> messages)
            implements ClientCall {
        public Pop {
            messages = List.copyOf(messages);
        }
    }

    /// A message that a pop returned, with the number of its delivery attempt.
    record Given(QueueId queue, Message message, int attempt) {}

    /// An acknowledgement of a popped message.
    record Acknowledge(
            Span span, String client, String node, String group, QueueId queue, long queueOffset, SendOutcome outcome)
            implements ClientCall {}

    /// A request to change a popped message's invisible time to `invisibleNanos`, during delivery number `attempt`.
    record Postpone(
            Span span,
            String client,
            String node,
            String group,
            QueueId queue,
            long queueOffset,
            int attempt,
            long invisibleNanos,
            SendOutcome outcome)
            implements ClientCall {}

    /// A message as a consumer or a dump saw it. `position` is its start in the log.
    record Message(long queueOffset, String id, int digest, long position) {}
}
