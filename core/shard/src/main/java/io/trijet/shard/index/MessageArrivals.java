// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Notifies listeners of messages that can now be served. Owned by the shard's lane.
public final class MessageArrivals implements QueueListener {
    private final List<QueueListener> listeners = new ArrayList<>();
    private final List<Consumer<String>> deletionListeners = new ArrayList<>();
    private final List<Consumer<QueueKey>> fetchListeners = new ArrayList<>();

    public void listen(QueueListener listener) {
        listeners.add(listener);
    }

    /// Registers a listener for topic deletions.
    public void onTopicDeleted(Consumer<String> listener) {
        deletionListeners.add(listener);
    }

    /// Registers a listener that is called when a fetch of a queue's archived messages completes or fails.
    public void onFetched(Consumer<QueueKey> listener) {
        fetchListeners.add(listener);
    }

    public void fetched(QueueKey queue) {
        for (var listener : fetchListeners) listener.accept(queue);
    }

    @Override
    public void arrived(QueueKey queue, long queueOffset, int tagHash) {
        for (var listener : listeners) listener.arrived(queue, queueOffset, tagHash);
    }

    @Override
    public void topicDeleted(String topic) {
        for (var listener : deletionListeners) listener.accept(topic);
    }
}
