// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.SortedMap;

/// Identifies one queue of one topic.
public record QueueKey(String topic, int queueId) implements Comparable<QueueKey> {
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
