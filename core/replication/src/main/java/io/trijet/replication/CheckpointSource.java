// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.storage.index.Checkpoints.Checkpoint;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// The broker's checkpoints, as far as replication needs them. Called on the shard's lane.
public interface CheckpointSource {
    /// Returns the newest checkpoint of the broker's state, for a replica that cannot catch up from the log alone.
    /// Its position is a record boundary between the log's start and the safe end (high watermark). Empty if none
    /// was taken yet, in which case the log still starts at 0.
    Optional<Checkpoint> latest() throws IOException;

    /// Returns the number of messages in the payload of one `MESSAGES` record, to report how many messages a
    /// truncation discards.
    int messagesIn(MemorySegment payload);
}
