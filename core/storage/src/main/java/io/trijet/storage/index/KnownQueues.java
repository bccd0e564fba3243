// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The queues that have had a message, by key and in the order of their numbers, and the heap that they take.
///
/// Owned by `ConsumeQueues`.
final class KnownQueues {
    /// The estimated heap size of one queue: its `ConsumeQueue`, its key, and its entries in this class,
    /// `QueueRanges` and `PendingQueues`.
    private static final int QUEUE_BYTES = 200;

    private final Map<QueueKey, ConsumeQueue> queues = new LinkedHashMap<>();
    /// The new queues whose first message the leader has accepted but not indexed yet. Memory is already reserved
    /// for them.
    private final SortedMap<QueueKey, Boolean> expected = new TreeMap<>();

    private final QueueRanges ranges;
    private int nextNumber;
    private long heapBytes;

    KnownQueues(QueueRanges ranges) {
        this.ranges = ranges;
    }

    /// Estimates a queue's heap size. Counts the topic name once per queue, because encoded index tables and
    /// checkpoints repeat the name for each queue.
    static long heapBytes(QueueKey key) {
        return (long) QUEUE_BYTES + key.topic().length();
    }

    long heapBytes() {
        return heapBytes;
    }

    @Nullable
    ConsumeQueue get(QueueKey key) {
        return queues.get(key);
    }

    Collection<ConsumeQueue> values() {
        return Collections.unmodifiableCollection(queues.values());
    }

    /// Adds an empty queue, replacing any existing queue with this key.
    ConsumeQueue create(QueueKey key, long nextOffset) {
        remove(key);
        var queue = new ConsumeQueue(ranges.withSharedTopic(key), nextNumber++, nextOffset);
        queues.put(queue.key(), queue);
        ranges.added(queue);
        if (expected.remove(key) == null) heapBytes += heapBytes(key);
        return queue;
    }

    /// Stores a bookkeeping value of `DeletedQueues` as the end offset of an empty pseudo-queue, so that it is
    /// saved with the real queues.
    void remember(QueueKey key, long value) {
        var known = queues.get(key);
        if (known == null) known = create(key, value);
        known.restartAt(value);
        ranges.changed(known);
    }

    void remove(QueueKey key) {
        var queue = queues.remove(key);
        if (queue == null) return;
        queue.restartAt(queue.maxOffset());
        ranges.removed(queue);
        heapBytes -= heapBytes(key);
    }

    void removeIf(Predicate<ConsumeQueue> isGone) {
        for (var queue : queues.values().stream().filter(isGone).toList()) remove(queue.key());
    }

    boolean isKnownOrExpected(QueueKey key) {
        return queues.containsKey(key) || expected.containsKey(key);
    }

    void expect(QueueKey key) {
        if (expected.put(key, true) == null) heapBytes += heapBytes(key);
    }

    /// Releases the memory reserved for a deleted topic's queues that were still waiting for their first message.
    void topicDeleted(String topic) {
        forget(QueueKey.ofTopic(expected, topic));
    }

    void forgetExpected() {
        forget(expected);
    }

    private void forget(Map<QueueKey, Boolean> gone) {
        for (var key : gone.keySet()) heapBytes -= heapBytes(key);
        gone.clear();
    }
}
