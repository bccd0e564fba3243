// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.kept.MessageKeeper;
import java.util.HashMap;
import java.util.Map;

/// The starts of the log and of topics that a new leader finds above its safe end. An earlier leader may have committed
/// them and deleted its log, although they are not indexed here. Owned by the shard's lane.
public final class TailStarts implements MessageKeeper.Tail {
    private final Map<String, Long> topics = new HashMap<>();
    private long logStart;
    private boolean isAwaited;

    /// Called when this node becomes the leader. The starts are unknown until its tail has been scanned.
    public void await() {
        isAwaited = true;
    }

    void logBegins(long start) {
        logStart = Math.max(logStart, start);
    }

    void topicsBegin(Map<String, Long> starts) {
        topics.putAll(starts);
    }

    void scanned() {
        isAwaited = false;
    }

    void clear() {
        topics.clear();
        logStart = 0;
        isAwaited = false;
    }

    /// The condition is narrow, because in `sync` the tail's commit may depend on the replica that has to wait.
    @Override
    public boolean mayKeepMore(long position, long indexedLogStart, Map<String, Long> indexedTopics) {
        if (isAwaited) return true;
        if (logStart < position) return false;
        var starts = new HashMap<>(indexedTopics);
        starts.putAll(topics);
        starts.keySet().removeIf(topic -> indexedTopics.getOrDefault(topic, Long.MAX_VALUE) <= indexedLogStart);
        return starts.values().stream().anyMatch(start -> start != TopicStarts.OF_THE_LOG && start < position);
    }
}
