// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.Map;

/// Feeds the consume queues. Notifies `arrivals` once messages can be served.
public final class QueueFeeder implements IndexFeeder {
    private final ConsumeQueues queues;
    private final QueueListener arrivals;

    // The staged messages: their queue, their consecutive offsets, and the tag of the last.
    private QueueKey stagedQueue = new QueueKey("", 0);
    private long firstStagedOffset;
    private int stagedCount;
    private int lastStagedTagHash;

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
    public boolean stage(IndexedMessage message) {
        if (stagedCount == 0) {
            stagedQueue = message.queue();
            firstStagedOffset = message.queueOffset();
        }
        if (!message.queue().equals(stagedQueue) || message.queueOffset() != firstStagedOffset + stagedCount)
            return false;
        var entry = message.queueEntry();
        queues.stage(entry);
        lastStagedTagHash = entry.tagHash();
        stagedCount++;
        return true;
    }

    @Override
    public void addStaged() throws IOException {
        queues.appendStaged(stagedQueue, firstStagedOffset);
        arrivals.arrived(stagedQueue, firstStagedOffset + stagedCount - 1, lastStagedTagHash);
    }

    @Override
    public void clearStaged() {
        queues.clearStaged();
        stagedCount = 0;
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
