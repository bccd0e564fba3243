// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.index.LogIndex;
import java.io.IOException;
import java.util.List;

/// All indexes of a shard that are derived from its log. Each has its own position, and never receives a message twice.
/// Owned by the shard's lane.
public final class DerivedIndexes implements AutoCloseable {
    private final List<Part> parts;

    /// One index, and what feeds it.
    public record Part(LogIndex index, IndexFeeder feeder) {}

    public DerivedIndexes(List<Part> parts) {
        if (parts.isEmpty()) throw new IllegalArgumentException("no index");
        this.parts = List.copyOf(parts);
    }

    /// Everything below is in every index: messages are added from here on.
    public long position() {
        long lowest = Long.MAX_VALUE;
        for (var part : parts) lowest = Math.min(lowest, part.index.position());
        return lowest;
    }

    /// Everything below is indexed and durable: the log above is still needed.
    public long durablePosition() {
        long lowest = Long.MAX_VALUE;
        for (var part : parts) lowest = Math.min(lowest, part.index.durablePosition());
        return lowest;
    }

    /// The log must be kept from here on for messages that an index refers to.
    public long oldestReferred() {
        long lowest = Long.MAX_VALUE;
        for (var part : parts) lowest = Math.min(lowest, part.index.oldestReferred());
        return lowest;
    }

    public void add(IndexedMessage message) throws IOException {
        for (int i = 0; i < parts.size(); i++) {
            var part = parts.get(i);
            if (message.record() >= part.index.position()) part.feeder.add(message);
        }
    }

    /// The record at `record` deletes a topic.
    public void topicDeleted(String topic, long record) throws IOException {
        for (var part : parts) part.feeder.topicDeleted(topic, record);
    }

    /// The record at `record` says that the messages of this topic are served from `start` on.
    public void topicBegins(String topic, long start, long record) throws IOException {
        for (var part : parts) part.feeder.topicBegins(topic, start, record);
    }

    /// The record at `record` says that the log is needed from `start` on.
    public void logBegins(long start, long record) throws IOException {
        for (var part : parts) part.feeder.logBegins(start, record);
    }

    /// All messages below `position` were added.
    public void fedTo(long position) throws IOException {
        for (var part : parts) part.index.fedTo(Math.max(position, part.index.position()));
    }

    /// Writes a part of what is only in memory: the log is to become shorter.
    public void writeOn() throws IOException {
        for (var part : parts) part.index.writeOn();
    }

    /// See `LogIndex.trim`.
    public void trim() throws IOException {
        for (var part : parts) part.index.trim();
    }

    /// Forgets every message whose record lies at or above `position`: the log was cut there.
    public void truncateAfter(long position) throws IOException {
        for (var part : parts) part.index.truncateAfter(position);
    }

    /// Forgets messages whose record lies below `position`: the log no longer has them.
    public void deleteBelow(long position) throws IOException {
        for (var part : parts) part.index.deleteBelow(position);
    }

    /// Restarts all empty at `position`, with what a checkpoint has of the messages before it.
    public void restart(long position, StateSnapshot checkpoint) throws IOException {
        for (var part : parts) part.feeder.restart(position, checkpoint);
    }

    @Override
    public void close() {
        for (var part : parts) part.index.close();
    }
}
