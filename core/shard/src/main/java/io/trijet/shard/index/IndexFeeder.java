// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.shard.state.StateSnapshot;
import java.io.IOException;
import java.util.Map;

/// Adds the committed records of the log to one index, in log order. Owned by the shard's lane.
public interface IndexFeeder {
    /// Adds one message, whose record lies at or above the index's position.
    void add(IndexedMessage message) throws IOException;

    /// Sets aside what `add` would add for the next message of a batch, without changing the index. Returns false if
    /// this message can only be added by `add`.
    boolean stage(IndexedMessage message);

    /// Adds the staged messages, which are all of one record, in far less time than `add` would take for them.
    default void addStaged() throws IOException {}

    /// Forgets the staged messages, whether or not they were added.
    default void clearStaged() {}

    /// Called when the record at `record` deletes a topic.
    default void topicDeleted(String topic, long record) throws IOException {}

    /// Called when the log record at position `record` changes a topic's start: its messages below the log position
    /// `start` are no longer served.
    default void topicBegins(String topic, long start, long record) throws IOException {}

    /// Called when the record at `record` sets the log start to `start`.
    default void logBegins(long start, long record) throws IOException {}

    /// Prepares `topicBegins` for all starts of one record, in the manner of `LogIndex.prepareDeletion`.
    default boolean prepareTopicStarts(Map<String, Long> starts, long record, Runnable retry) throws IOException {
        return true;
    }

    /// Prepares `logBegins`, in the manner of `LogIndex.prepareDeletion`.
    default boolean prepareLogStart(long record, Runnable retry) throws IOException {
        return true;
    }

    /// Clears the index, so that indexing resumes at `position`. The checkpoint supplies what the index needs to
    /// know about earlier messages, such as each queue's next offset.
    void restart(long position, StateSnapshot checkpoint) throws IOException;
}
