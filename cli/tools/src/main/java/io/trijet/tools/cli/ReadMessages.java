// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/// Accepts messages as they arrive until the requested number is reached, and tracks the next offset of each queue.
///
/// A client receives messages in batches. Messages after the last accepted one are left for the group's next consumer.
final class ReadMessages {
    private final long max;
    private final Map<MessageQueue, Long> next = new HashMap<>();
    private long count;

    /// Creates an instance that accepts up to `max` messages; 0 means no limit.
    ReadMessages(long max) {
        this.max = max;
    }

    /// Accepts and returns the longest prefix of the batch that stays within the limit.
    List<MessageExt> take(List<MessageExt> batch) {
        var taken = max == 0 ? batch : batch.subList(0, (int) Math.min(batch.size(), max - count));
        for (var message : taken)
            next.put(
                    new MessageQueue(message.getTopic(), message.getBrokerName(), message.getQueueId()),
                    message.getQueueOffset() + 1);
        count += taken.size();
        return taken;
    }

    boolean isComplete() {
        return max > 0 && count >= max;
    }

    long count() {
        return count;
    }

    /// Returns the offset after the last accepted message, for each queue from which any was accepted.
    Map<MessageQueue, Long> next() {
        return Map.copyOf(next);
    }
}
