// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.body.ConsumeFrom;

/// Decides where a consumer group without a committed offset starts in a queue. Pure.
sealed interface StartOffsetRule {
    /// The queue's minimum and maximum offsets, and whether it still has all of its messages.
    record Range(long min, long max, boolean isWhole) {}

    /// The group starts at `offset`.
    record At(long offset) implements StartOffsetRule {}

    /// The client applies its own policy, by requesting the end of the queue or the offset for a timestamp.
    record ClientDecides() implements StartOffsetRule {}

    /// The start offset cannot be determined without a leader.
    record Unknown() implements StartOffsetRule {}

    /// Decides where the group starts. `from` is the group's own policy; `isStrict` means that the client wants
    /// "not found" if there is no committed offset.
    ///
    /// A queue that still has its first message is consumed from there, as in RocketMQ. For an empty queue the
    /// client gets no choice: a message that arrived before it had chosen would be skipped. Without a leader, the
    /// group may have progress that this replica has not received, so it is not sent to the end, where nothing
    /// arrives in the meantime.
    static StartOffsetRule judge(Range queue, boolean isStrict, boolean hasLeader, ConsumeFrom from) {
        if (!isStrict && (queue.isWhole || queue.min == queue.max)) return new At(queue.min);
        if (hasLeader) return new ClientDecides();
        return switch (from) {
            case CONSUME_FROM_FIRST_OFFSET -> isStrict ? new ClientDecides() : new At(queue.min);
            case CONSUME_FROM_TIMESTAMP -> new ClientDecides();
            case CONSUME_FROM_LAST_OFFSET,
                    CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST,
                    CONSUME_FROM_MIN_OFFSET,
                    CONSUME_FROM_MAX_OFFSET -> new Unknown();
        };
    }
}
