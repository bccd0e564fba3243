// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.storage.index.Checkpoints.Checkpoint;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// The broker's checkpoints, as far as replication needs them. Called on the shard's lane.
public interface CheckpointSource {
    /// The newest checkpoint of the broker's state, for a replica that cannot be served from the log alone. Its
    /// position is a record boundary that is safe and at or above the log's start. Empty while none was taken; then
    /// the log still starts at 0.
    Optional<Checkpoint> latest() throws IOException;

    /// The number of messages in the payload of one `MESSAGES` record, to report how many messages a truncation
    /// discards.
    int messagesIn(MemorySegment payload);
}
