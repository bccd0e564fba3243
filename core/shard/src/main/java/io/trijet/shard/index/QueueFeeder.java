// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.index.ConsumeQueues;
import java.io.IOException;
import java.util.Map;

/// Feeds the consume queues. Notifies `arrivals` of each message once it can be served.
public final class QueueFeeder implements IndexFeeder {
    private final ConsumeQueues queues;
    private final QueueListener arrivals;

    public QueueFeeder(ConsumeQueues queues, QueueListener arrivals) {
        this.queues = queues;
        this.arrivals = arrivals;
    }

    @Override
    public void add(IndexedMessage message) throws IOException {
        var entry = message.queueEntry();
        queues.append(message.queue(), message.queueOffset(), entry);
        arrivals.arrived(message.queue(), message.queueOffset(), entry.tagHash());
    }

    @Override
    public void topicDeleted(String topic, long record) throws IOException {
        queues.starts().topicDeleted(topic, record);
        arrivals.topicDeleted(topic);
    }

    @Override
    public void topicBegins(String topic, long start, long record) throws IOException {
        queues.starts().topicBegins(topic, start, record);
    }

    @Override
    public void logBegins(long start, long record) throws IOException {
        queues.starts().logBegins(start, record);
    }

    @Override
    public boolean prepareTopicStarts(Map<String, Long> starts, long record, Runnable retry) throws IOException {
        return queues.starts().prepareTopicStarts(starts, record, retry);
    }

    @Override
    public boolean prepareLogStart(long record, Runnable retry) throws IOException {
        return queues.starts().prepareLogStart(record, retry);
    }

    @Override
    public void restart(long position, StateSnapshot checkpoint) throws IOException {
        queues.resetTo(position, checkpoint.nextOffsets());
    }
}
