// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/// Applies the records that move where queues begin: the deletion of a topic, and a new start of a topic or of the
/// log. Owned by `ConsumeQueues`.
public final class QueueStarts {
    private final ConsumeQueues index;
    private final KnownQueues queues;
    private final QueueRanges ranges;
    private final QueueRuns runs;
    private final DeletedQueues deleted;
    private final TopicStarts starts;
    private final OlderOffsets older;
    private ObjLongConsumer<QueueKey> whenDropped = (_, _) -> {};

    /// The position of the last record for which boundaries were prepared.
    private long preparedAt;

    QueueStarts(
            ConsumeQueues index,
            KnownQueues queues,
            QueueRanges ranges,
            QueueRuns runs,
            DeletedQueues deleted,
            TopicStarts starts,
            OlderOffsets older) {
        this.index = index;
        this.queues = queues;
        this.ranges = ranges;
        this.runs = runs;
        this.deleted = deleted;
        this.starts = starts;
        this.older = older;
    }

    /// Frees what was prepared for a record, once the index has passed it.
    void forgetPassed() {
        if (index.position > preparedAt) runs.forRecord.clear();
    }

    /// Hides the messages of deleted topics and those below the starts of topics, after the index was loaded.
    void hideUnserved() throws IOException {
        ranges.restart(queues.values());
        var below = new TreeMap<>(deleted.deletions());
        starts.all().forEach((topic, start) -> below.merge(topic, start, Math::max));
        runs.forRecord.prepareIfBlocking(
                index, queues.values(), queue -> below.getOrDefault(queue.key().topic(), 0L));
        for (var topic : below.entrySet()) hide(topic.getKey(), topic.getValue());
        index.account();
    }

    /// Sets the listener that receives each queue of a deleted topic, with its end offset, once it is dropped.
    public void whenDropped(ObjLongConsumer<QueueKey> listener) {
        whenDropped = listener;
    }

    /// Applies a topic deletion from the record at `at`, and hides the topic's messages. Its queues stay known
    /// until their messages have left the log.
    public void topicDeleted(String topic, long at) throws IOException {
        if (at < index.position) return;
        queues.topicDeleted(topic);
        deleted.topicDeleted(topic, at);
        starts.topicDeleted(topic, at);
        hide(topic, at);
        older.refresh(topic);
    }

    void recomputeHidden(String topic) throws IOException {
        index.rewindCount++;
        deleted.queuesOf(topic).forEach(ConsumeQueue::showAll);
        hide(topic, Math.max(index.keptFrom, index.servedFrom(topic)));
    }

    private void hide(String topic, long below) throws IOException {
        try {
            for (var queue : deleted.queuesOf(topic)) {
                queue.hideBelow(below, runs);
                ranges.changed(queue);
            }
        } catch (DamagedRunException e) {
            throw index.abortRead(e);
        }
    }

    /// Applies the log record at `at` that sets a topic's start position, below which its messages have expired.
    /// `start` is `TopicStarts.OF_THE_LOG` if the topic has no retention of its own.
    ///
    /// The start can move backwards after a log truncation. Messages above the new start then become visible again,
    /// because only visible messages are copied out of the log for longer retention.
    public void topicBegins(String topic, long start, long at) throws IOException {
        if (at < index.position) return;
        boolean mayShow = mayShow(topic, start);
        starts.put(topic, start);
        if (mayShow) recomputeHidden(topic);
        else hide(topic, start);
        older.refresh(topic);
    }

    private boolean mayShow(String topic, long start) {
        long before = starts.of(topic);
        // A repeated start must not reveal messages: it may lie below a deletion that is no longer remembered.
        return start != TopicStarts.OF_THE_LOG && (before == TopicStarts.OF_THE_LOG || start < before);
    }

    /// Prepares `topicBegins` for the starts in the record at `at`, in the manner of `LogIndex.prepareDeletion`.
    public boolean prepareTopicStarts(Map<String, Long> newStarts, long at, Runnable retry) throws IOException {
        if (at < index.position) return true;
        var hiddenBelow = new LinkedHashMap<ConsumeQueue, Long>();
        newStarts.forEach((topic, start) -> {
            Long below =
                    mayShow(topic, start) ? Math.max(start, Math.max(index.keptFrom, deleted.deletedAt(topic))) : start;
            for (var queue : deleted.queuesOf(topic)) hiddenBelow.put(queue, below);
        });
        preparedAt = at;
        return runs.forRecord.prepare(index, hiddenBelow.keySet(), queue -> hiddenBelow.getOrDefault(queue, 0L), retry)
                && older.prepare(index, newStarts, retry);
    }

    /// Prepares `logBegins` for the record at `at`, in the manner of `LogIndex.prepareDeletion`.
    public boolean prepareLogStart(long at, Runnable retry) throws IOException {
        if (at < index.position) return true;
        index.next.finishOrAbort();
        long before = deleted.logStart();
        preparedAt = at;
        return runs.forRecord.prepare(index, deleted.deletedBelow(before), _ -> before, retry);
    }

    /// Applies the `LOG_START` record at `at`, which moves the log's start to `start`.
    ///
    /// Also cleans up after deleted topics. Their queues are dropped once all their messages lie below the previous
    /// log start, because no replica has those messages any more.
    public void logBegins(long start, long at) throws IOException {
        if (at < index.position) return;
        index.next.finishOrAbort();
        boolean isNew = deleted.advanceTo(at);
        // A rebuild begins with the checkpoint's log start, which is not the one that preceded this record.
        long before = isNew || deleted.logStart() < start ? deleted.logStart() : 0;
        Predicate<String> isKept = topic -> starts.beginsBelow(topic, before);
        for (var queue : deleted.logBegins(start, before, isKept)) {
            if (!isEmptyFrom(queue, before)) {
                // The topic was recreated.
                deleted.forgetDeletions(queue.key().topic(), before);
                continue;
            }
            // Raise the initial offset of future queues even if this queue stays. Older versions drop it
            // here, and all replicas must assign the same offsets.
            if (isNew) deleted.raiseFloor(queue);
            if (isKept.test(queue.key().topic())) continue;

            index.pending -= queue.pendingCount();
            deleted.drop(queue);
            whenDropped.accept(queue.key(), queue.maxOffset());
        }
    }

    boolean isEmptyFrom(ConsumeQueue queue, long start) throws IOException {
        try {
            return queue.isEmptyFrom(start, runs);
        } catch (DamagedRunException e) {
            throw index.abortRead(e);
        }
    }
}
