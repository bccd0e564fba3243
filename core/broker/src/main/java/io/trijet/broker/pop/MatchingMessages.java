// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;

/// Adds the new messages of one queue that match a pop's subscription to its batch, and charges the step for the
/// filter's work.
record MatchingMessages(PopSource.Step step, QueueKey queue) implements PopReader.Visitor {
    @Override
    public boolean wants(long queueOffset, QueueEntry entry) {
        return step.pop().request().subscription().matches(entry.tagHash());
    }

    @Override
    public boolean hasRoom(QueueEntry entry) {
        return step.batch().hasRoom(entry.size());
    }

    @Override
    public void accept(long queueOffset, MemorySegment message) {
        if (matches(step, message)) step.batch().add(PoppedMessage.copyOf(queue, queueOffset, 1, message));
    }

    /// Returns true if a new or redelivered message matches the pop's subscription. Tags are compared as strings,
    /// because the index has only their hashes and not every client filters again.
    static boolean matches(PopSource.Step step, MemorySegment message) {
        var wanted = step.pop().request().subscription();
        var filter = step.pop().filter();
        if (filter.isEmpty() && wanted.tags().isEmpty()) return true;
        var properties = MessageCodec.properties(message, 0);
        if (filter.isPresent()) {
            // A long expression is expensive even for a message without properties.
            step.budget()
                    .spendBytes(
                            filter.get().readBytes(properties) + filter.get().evaluationBytes());
            return filter.get().matches(properties);
        }
        step.budget().spendBytes(wanted.expression().length());
        var tag = properties.get(PropertyNames.TAGS);
        return tag.isPresent() && wanted.tags().contains(tag.get());
    }
}
