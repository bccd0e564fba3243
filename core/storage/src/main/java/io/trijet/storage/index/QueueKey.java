// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.SortedMap;

/// Identifies one queue of one topic.
public record QueueKey(String topic, int queueId) implements Comparable<QueueKey> {
    private static final int MAX_TOPIC_CHARS = 1024;

    /// Returns whether the index can store queues under this name, as it can for every valid topic name. Names that
    /// are empty or begin with a space or `!` are its own (see `DeletedQueues`), and its files limit a name's
    /// length.
    public static boolean isIndexable(String topic) {
        return !topic.isEmpty() && topic.charAt(0) > '"' && topic.length() <= MAX_TOPIC_CHARS;
    }

    /// Returns the submap of the topic's queues.
    public static <V> SortedMap<QueueKey, V> ofTopic(SortedMap<QueueKey, V> all, String topic) {
        return all.subMap(new QueueKey(topic, Integer.MIN_VALUE), new QueueKey(topic + '\0', Integer.MIN_VALUE));
    }

    @Override
    public int compareTo(QueueKey other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(queueId, other.queueId);
    }

    /// Compares topic and queue id. This and `hashCode` are explicit because the generated methods are so large
    /// that the JIT compiler stops inlining in their callers, which run for every message.
    @Override
    public boolean equals(Object other) {
        return other instanceof QueueKey key && queueId == key.queueId && topic.equals(key.topic);
    }

    @Override
    public int hashCode() {
        return 31 * topic.hashCode() + queueId;
    }

    @Override
    public String toString() {
        return topic + "/" + queueId;
    }
}
