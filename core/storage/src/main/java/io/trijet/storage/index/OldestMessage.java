// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.NestedReads;
import io.trijet.environment.ReadPriority;
import java.io.IOException;
import java.util.function.Predicate;

/// Finds the position of the oldest message that some topics serve from the log, in the background. Owned by the
/// shard's lane.
public final class OldestMessage {
    private final ConsumeQueues queues;
    private final Predicate<String> isIncluded;
    private boolean isSearching;
    /// The lowest position that the current search has seen.
    private long lowest;

    private long result;
    /// The value of `ConsumeQueues.rewindCount` when the search for `result` began.
    private long resultRewindCount;

    public OldestMessage(ConsumeQueues queues, Predicate<String> isIncluded) {
        this.queues = queues;
        this.isIncluded = isIncluded;
    }

    /// Returns a position below which the topics serve no message from the log. It is the result of the last
    /// complete search, or 0 if none is valid. Also starts the next search.
    public long lowerBound() throws IOException {
        if (!isSearching) search();
        return resultRewindCount == queues.rewindCount() ? result : 0;
    }

    private void search() throws IOException {
        isSearching = true;
        lowest = queues.position();
        long rewindCount = queues.rewindCount();
        Runnable finish = () -> {
            isSearching = false;
            result = lowest;
            resultRewindCount = rewindCount;
        };
        var included = queues.ranges().keySet().stream()
                .filter(queue -> isIncluded.test(queue.topic()))
                .toList();
        var batches = new QueueBatches<>(queues.context, included, batch -> NestedReads.each(batch, this::visit));
        if (batches.read(ReadPriority.BACKGROUND, finish)) finish.run();
    }

    private void visit(QueueKey queue) throws IOException {
        var first = queues.get(queue, queues.firstInLog(queue));
        if (first.isPresent()) lowest = Math.min(lowest, first.get().record());
    }
}
