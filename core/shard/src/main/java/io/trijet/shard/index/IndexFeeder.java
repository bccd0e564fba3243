// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.shard.state.StateSnapshot;
import java.io.IOException;

/// Adds the committed records of the log to one index, in log order. Owned by the shard's lane.
public interface IndexFeeder {
    /// Adds one message, whose record lies at or above the index's position.
    void add(IndexedMessage message) throws IOException;

    /// Called when the record at `record` deletes a topic.
    default void topicDeleted(String topic, long record) throws IOException {}

    /// Called when the record at `record` sets the position from which the topic's messages are served to `start`.
    default void topicBegins(String topic, long start, long record) throws IOException {}

    /// Called when the record at `record` sets the log start to `start`.
    default void logBegins(long start, long record) throws IOException {}

    /// Resets the index to empty at `position`, initialized from the checkpoint's data about earlier messages.
    void restart(long position, StateSnapshot checkpoint) throws IOException;
}
