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

    /// Decides where a group without a committed offset starts. `from` is the group's start policy. If `isStrict`
    /// is true, the client has asked for "not found" instead of a default offset.
    ///
    /// By default, a queue that still has its first message is read from the start, as in RocketMQ. So is an empty
    /// queue, so that a message arriving meanwhile is not skipped.
    ///
    /// Without a leader, a group never starts at the queue's end, because it may have an offset that this replica
    /// lacks. Waiting costs nothing, since no new messages can arrive.
    static StartOffsetRule decide(Range queue, boolean isStrict, boolean hasLeader, ConsumeFrom from) {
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
