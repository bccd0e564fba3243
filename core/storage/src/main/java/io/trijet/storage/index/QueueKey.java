// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.util.SortedMap;

/// Identifies one queue of one topic.
public record QueueKey(String topic, int queueId) implements Comparable<QueueKey> {
    /// The part of the map that is about this topic.
    public static <V> SortedMap<QueueKey, V> ofTopic(SortedMap<QueueKey, V> all, String topic) {
        return all.subMap(new QueueKey(topic, Integer.MIN_VALUE), new QueueKey(topic + '\0', Integer.MIN_VALUE));
    }

    @Override
    public int compareTo(QueueKey other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(queueId, other.queueId);
    }

    /// Written out, like `hashCode`: the generated methods are so large that the JIT compiler stops inlining in
    /// their callers, which run for every message.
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
