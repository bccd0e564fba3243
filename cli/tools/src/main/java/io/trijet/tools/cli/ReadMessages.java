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
    private final long most;
    private final Map<MessageQueue, Long> next = new HashMap<>();
    private long count;

    /// `most` is 0 if all are wanted.
    ReadMessages(long most) {
        this.most = most;
    }

    /// The first of these, as many as are still wanted.
    List<MessageExt> take(List<MessageExt> batch) {
        var taken = most == 0 ? batch : batch.subList(0, (int) Math.min(batch.size(), most - count));
        for (var message : taken)
            next.put(
                    new MessageQueue(message.getTopic(), message.getBrokerName(), message.getQueueId()),
                    message.getQueueOffset() + 1);
        count += taken.size();
        return taken;
    }

    boolean isComplete() {
        return most > 0 && count >= most;
    }

    long count() {
        return count;
    }

    /// The offset of the first message that was not taken, of each queue that had one.
    Map<MessageQueue, Long> next() {
        return Map.copyOf(next);
    }
}
