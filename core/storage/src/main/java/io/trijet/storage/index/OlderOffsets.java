// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.Collection;
import java.util.List;

/// Extends the queues of topics with a longer retention than the log, so that they begin with their kept messages.
///
/// Owned by `ConsumeQueues`, which reports every event that may move the start of a queue.
final class OlderOffsets {
    private final DeletedQueues queues;
    private final TopicStarts starts;
    private final QueueRanges ranges;
    private OlderMessages messages = OlderMessages.NONE;

    OlderOffsets(DeletedQueues queues, TopicStarts starts, QueueRanges ranges) {
        this.queues = queues;
        this.starts = starts;
        this.ranges = ranges;
    }

    void from(OlderMessages source) {
        messages = source;
    }

    /// Recomputes, for each of the topic's queues, the first offset retained beyond the commit log. Called when the
    /// topic's start position may have moved.
    void refresh(String topic) {
        refresh(queues.queuesOf(topic));
    }

    void refresh(Collection<ConsumeQueue> some) {
        for (var queue : some) {
            boolean hasNothing = messages.isEmpty() && queue.olderFrom() == OlderMessages.NOTHING;
            if (hasNothing) continue;
            long start = starts.of(queue.key().topic());
            long first =
                    start == TopicStarts.OF_THE_LOG ? OlderMessages.NOTHING : messages.firstOffset(queue.key(), start);
            if (queue.olderFrom() == first) continue;
            queue.olderFrom(first);
            ranges.changed(queue);
        }
    }

    List<QueueEntry> get(QueueKey queue, long queueOffset, int maxCount) {
        return messages.get(queue, queueOffset, maxCount);
    }
}
