// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import io.trijet.environment.NestedReads;
import io.trijet.environment.ReadPriority;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/// Extends the queues of topics with a longer retention than the log, so that they begin with their kept messages.
///
/// Owned by `ConsumeQueues`, which reports every event that may move the start of a queue.
final class OlderOffsets {
    private final DeletedQueues queues;
    private final TopicStarts starts;
    private final QueueRanges ranges;
    private OlderMessages messages = OlderMessages.NONE;
    /// The topic starts for which `prepare` has begun to read.
    private Map<String, Long> prepared = Map.of();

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

    /// Returns true if `refresh` would need no cold read after the topics have moved to these starts. Otherwise
    /// reads the first offsets in steps, which `OlderMessages` remembers, and then runs `retry`.
    boolean prepare(RunIndex index, Map<String, Long> newStarts, Runnable retry) throws IOException {
        if (messages.isEmpty()) return true;
        var reads = new ArrayList<Runnable>();
        newStarts.forEach((topic, start) -> {
            if (start == TopicStarts.OF_THE_LOG) return;
            for (var queue : queues.queuesOf(topic)) reads.add(() -> messages.firstOffset(queue.key(), start));
        });
        if (newStarts.equals(prepared) && CachedReads.runsIfCached(() -> reads.forEach(Runnable::run))) return true;
        prepared = newStarts;
        return new QueueBatches<>(index.context, reads, batch -> NestedReads.each(batch, Runnable::run))
                .read(ReadPriority.CLIENT, retry);
    }

    List<QueueEntry> get(QueueKey queue, long queueOffset, int maxCount) {
        return messages.get(queue, queueOffset, maxCount);
    }

    void addEntries(QueueKey queue, long queueOffset, int maxCount, List<QueueEntry> found) {
        messages.addEntries(queue, queueOffset, maxCount, found);
    }
}
