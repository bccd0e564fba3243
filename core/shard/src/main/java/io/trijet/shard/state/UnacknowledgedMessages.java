// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.name.Names;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The messages of one stored queue that a POP consumer group's offset has passed and that are not acknowledged. They
/// count as lag. For a retry queue this includes the deliveries under all its aliases (`RetryQueues`). Immutable.
public final class UnacknowledgedMessages {
    private final List<QueueDeliveries> parts = new ArrayList<>();

    public UnacknowledgedMessages(BrokerState state, String group, QueueKey queue) {
        parts.add(state.deliveries(group, queue));
        if (!Names.isRetryTopic(queue.topic())) return;
        state.deliveriesOf(group).forEach((other, deliveries) -> {
            if (RetryQueues.isAlias(other) && RetryQueues.stored(group, other).equals(queue)) parts.add(deliveries);
        });
    }

    public long messageCount() {
        long count = 0;
        for (var part : parts) count += part.messageCount();
        return count;
    }

    /// Returns the number of unacknowledged messages that were popped more than once.
    public long retriedCount() {
        long count = 0;
        for (var part : parts) count += part.retriedCount();
        return count;
    }

    /// Returns the offset of the oldest unconsumed message, given that the group's offset is `next`.
    public long oldestOffset(long next) {
        long oldest = next;
        for (var part : parts) oldest = part.oldestOffset(oldest);
        return oldest;
    }

    public Optional<Delivery> deliveryOf(long queueOffset) {
        return parts.stream()
                .flatMap(part -> Stream.ofNullable(part.of(queueOffset)))
                .findFirst();
    }

    /// Returns the number of unacknowledged messages with offsets in `[from, end)`.
    public long countBetween(long from, long end) {
        long count = 0;
        for (var part : parts)
            for (var delivery : part.all()) {
                if (delivery.firstOffset() >= end) break;
                count += Math.max(0, countBelow(delivery, end) - countBelow(delivery, from));
            }
        return count;
    }

    private static int countBelow(Delivery delivery, long end) {
        long bits = Math.max(0, end - delivery.firstOffset());
        return bits >= Delivery.MAX ? delivery.count() : Long.bitCount(delivery.pending() & ((1L << bits) - 1));
    }
}
