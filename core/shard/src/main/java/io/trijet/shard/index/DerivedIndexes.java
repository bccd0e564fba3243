// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.shard.state.StateSnapshot;
import io.trijet.storage.index.LogIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// All indexes of a shard that are derived from its log. Each has its own position, and never receives a message twice.
/// Owned by the shard's lane.
public final class DerivedIndexes implements AutoCloseable {
    private final List<Part> parts;
    private final List<IndexFeeder> allFeeders;

    /// An index, and the component that adds the log's messages to it.
    public record Part(LogIndex index, IndexFeeder feeder) {
        private boolean lacks(long record) {
            return record >= index.position();
        }
    }

    public DerivedIndexes(List<Part> parts) {
        if (parts.isEmpty()) throw new IllegalArgumentException("no index");
        this.parts = List.copyOf(parts);
        allFeeders = parts.stream().map(Part::feeder).toList();
    }

    /// Returns the position below which every index is complete; indexing resumes there.
    public long position() {
        long lowest = Long.MAX_VALUE;
        for (var part : parts) lowest = Math.min(lowest, part.index.position());
        return lowest;
    }

    /// Returns the position below which every index is durable. The log above it is still needed.
    public long durablePosition() {
        long lowest = Long.MAX_VALUE;
        for (var part : parts) lowest = Math.min(lowest, part.index.durablePosition());
        return lowest;
    }

    /// Returns the position from which the log must be retained because an index refers to its messages.
    public long oldestReferred() {
        long lowest = Long.MAX_VALUE;
        for (var part : parts) lowest = Math.min(lowest, part.index.oldestReferred());
        return lowest;
    }

    /// Returns the feeders of the indexes that lack the messages of the record at `record`. Except during a replay,
    /// all do.
    public List<IndexFeeder> feedersOf(long record) {
        boolean isNewToAll = true;
        for (int i = 0; i < parts.size(); i++) isNewToAll &= parts.get(i).lacks(record);
        if (isNewToAll) return allFeeders;
        var feeders = new ArrayList<IndexFeeder>(parts.size());
        for (var part : parts) if (part.lacks(record)) feeders.add(part.feeder);
        return feeders;
    }

    /// Stages the next message of a batch for every index. Returns false if one of them cannot stage it.
    public boolean stage(IndexedMessage message) {
        for (int i = 0; i < allFeeders.size(); i++) if (!allFeeders.get(i).stage(message)) return false;
        return true;
    }

    /// Adds the staged messages, which are all those of the record at `record`, to the indexes that lack them.
    public void addStaged(long record) throws IOException {
        for (var feeder : feedersOf(record)) feeder.addStaged();
    }

    public void clearStaged() {
        allFeeders.forEach(IndexFeeder::clearStaged);
    }

    /// Notifies all indexes that the record at `record` deletes a topic.
    public void topicDeleted(String topic, long record) throws IOException {
        for (var part : parts) part.feeder.topicDeleted(topic, record);
    }

    /// Notifies all indexes that the record at `record` sets the topic's start position to `start`.
    public void topicBegins(String topic, long start, long record) throws IOException {
        for (var part : parts) part.feeder.topicBegins(topic, start, record);
    }

    /// Notifies all indexes that the record at `record` sets the log start to `start`.
    public void logBegins(long start, long record) throws IOException {
        for (var part : parts) part.feeder.logBegins(start, record);
    }

    /// Notifies all indexes that every message below `position` has been added.
    public void fedTo(long position) throws IOException {
        for (var part : parts) part.index.fedTo(Math.max(position, part.index.position()));
    }

    /// Returns true if an index must write some of its entries before it receives more.
    public boolean isOverdue() {
        for (int i = 0; i < parts.size(); i++) if (parts.get(i).index.isOverdue()) return true;
        return false;
    }

    /// Does one task's share of each index's overdue writing.
    public void writeOverdue() throws IOException {
        for (var part : parts) part.index.writeOverdue();
    }

    /// Writes some of each index's in-memory entries to disk, so that more of the log can be deleted. Skips an
    /// overdue index, which is already being written in steps.
    public void flushStep() throws IOException {
        for (var part : parts) if (!part.index.isOverdue()) part.index.flushStep();
    }

    /// Makes each index free memory if it uses more than its share of the memory budget. Skips an overdue index,
    /// as `flushStep` does.
    public void trim() throws IOException {
        for (var part : parts) if (!part.index.isOverdue()) part.index.trim();
    }

    /// Removes every message whose record lies at or above `position`, where the log was truncated.
    public void truncateAfter(long position) throws IOException {
        for (var part : parts) part.index.truncateAfter(position);
    }

    /// Returns true if `topicBegins` needs no disk for this record. Otherwise runs `retry` later.
    public boolean prepareTopicStarts(Map<String, Long> starts, long record, Runnable retry) throws IOException {
        for (var part : parts) if (!part.feeder.prepareTopicStarts(starts, record, retry)) return false;
        return true;
    }

    /// Returns true if `logBegins` needs no disk for this record. Otherwise runs `retry` later.
    public boolean prepareLogStart(long record, Runnable retry) throws IOException {
        for (var part : parts) if (!part.feeder.prepareLogStart(record, retry)) return false;
        return true;
    }

    /// Returns true if `deleteBelow` needs no disk for this position. Otherwise runs `retry` later.
    public boolean prepareDeletion(long position, Runnable retry) throws IOException {
        for (var part : parts) if (!part.index.prepareDeletion(position, retry)) return false;
        return true;
    }

    /// Removes the messages whose record lies below `position`, which the log has deleted.
    public void deleteBelow(long position) throws IOException {
        for (var part : parts) part.index.deleteBelow(position);
    }

    /// Clears all indexes, so that indexing resumes at `position`. The checkpoint supplies what they need to know
    /// about earlier messages, such as each queue's next offset.
    public void restart(long position, StateSnapshot checkpoint) throws IOException {
        for (var part : parts) part.feeder.restart(position, checkpoint);
    }

    @Override
    public void close() {
        for (var part : parts) part.index.close();
    }
}
