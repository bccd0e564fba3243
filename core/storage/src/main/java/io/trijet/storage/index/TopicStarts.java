// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The start position of each topic that has its own retention: none of its messages in earlier records is served.
///
/// Every member learns a start from the same record of the log. Stored like empty queues, see `DeletedQueues`: under
/// `(" topic", 0)`, as the position + 1.
public final class TopicStarts {
    /// The start position that stands for "the start of the log", used for topics without their own retention.
    public static final long OF_THE_LOG = -1;

    private static final String PREFIX = " ";
    private static final QueueKey FIRST = new QueueKey(PREFIX, Integer.MIN_VALUE);
    private static final QueueKey AFTER_LAST = new QueueKey("!", Integer.MIN_VALUE);

    private final KnownQueues all;
    private final QueueRanges ranges;

    /// Creates an instance that stores the start positions as pseudo-queues in `all`, so that they are saved with
    /// the real queues.
    TopicStarts(KnownQueues all, QueueRanges ranges) {
        this.all = all;
        this.ranges = ranges;
    }

    private static QueueKey key(String topic) {
        return new QueueKey(PREFIX + topic, 0);
    }

    void put(String topic, long start) {
        if (start == OF_THE_LOG) all.remove(key(topic));
        else all.remember(key(topic), start + 1);
    }

    /// Extracts each topic's start position from a checkpoint, which stores them as special entries among the queue
    /// end offsets.
    public static SortedMap<String, Long> in(SortedMap<QueueKey, Long> maxOffsets) {
        var found = new TreeMap<String, Long>();
        maxOffsets
                .subMap(FIRST, AFTER_LAST)
                .forEach((key, end) -> found.put(key.topic().substring(PREFIX.length()), end - 1));
        return found;
    }

    /// Moves a deleted topic's start position to `at`, the position of the deletion record, so that a new topic of
    /// the same name does not serve the old messages. Does nothing for a topic without its own retention.
    void topicDeleted(String topic, long at) {
        if (of(topic) != OF_THE_LOG) put(topic, at);
    }

    /// Removes the topic start positions at or above `end`, where the log was truncated.
    ///
    /// `undeleted` lists the topics whose deletion the truncation has undone. The deletion overwrote their start
    /// position, so they fall back to `logStart`. If they had none at all, `topicDeleted` would ignore a repeated
    /// deletion.
    void truncateAfter(long logStart, long end, Set<String> undeleted) {
        all().forEach((topic, start) -> {
            if (start >= end) put(topic, undeleted.contains(topic) ? logStart : OF_THE_LOG);
        });
    }

    /// Returns true if the topic has its own retention and its start position is below `position`.
    boolean beginsBelow(String topic, long position) {
        long start = of(topic);
        return start != OF_THE_LOG && start < position;
    }

    long of(String topic) {
        var known = all.get(key(topic));
        return known == null ? OF_THE_LOG : known.maxOffset() - 1;
    }

    SortedMap<String, Long> all() {
        var found = new TreeMap<String, Long>();
        ranges.asOfNow()
                .subMap(FIRST, AFTER_LAST)
                .forEach((key, range) -> found.put(key.topic().substring(PREFIX.length()), range.maxOffset() - 1));
        return found;
    }
}
