// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.protocol.body.ConsumeFrom;

/// Decides where a consumer group without a committed offset starts in a queue. Pure.
sealed interface StartOffsetRule {
    /// The queue's offsets, and whether it still has every message that it ever got.
    record Range(long min, long max, boolean isWhole) {}

    /// At this offset.
    record At(long offset) implements StartOffsetRule {}

    /// By the client's own rule: it asks for the end of the queue, or for the offset of a time.
    record ClientDecides() implements StartOffsetRule {}

    /// It cannot be said before there is a leader.
    record Unknown() implements StartOffsetRule {}

    /// `from` is the group's own rule. `isStrict`: the client wants to know that there is no progress.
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
