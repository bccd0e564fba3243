// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.shard.state.StateSnapshot;
import java.io.IOException;

/// Adds the records of the safe part of the commit log to one index, in log order. Owned by the shard's lane.
public interface IndexFeeder {
    /// Adds one message, whose record lies at or above the index's position.
    void add(IndexedMessage message) throws IOException;

    /// The record at `record` deletes a topic.
    default void topicDeleted(String topic, long record) throws IOException {}

    /// The record at `record` says that the messages of this topic are served from `start` on.
    default void topicBegins(String topic, long start, long record) throws IOException {}

    /// The record at `record` says that the log is needed from `start` on.
    default void logBegins(long start, long record) throws IOException {}

    /// Restarts the index empty at `position`, with what a checkpoint has of the messages before it.
    void restart(long position, StateSnapshot checkpoint) throws IOException;
}
