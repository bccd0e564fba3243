// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.storage.LogPoint;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A cluster as the source of a backup. Each response may come from a different node.
public interface ClusterSource {
    /// The identity of the cluster. `shards` is ordered by shard number.
    record Cluster(String name, String id, long segmentBytes, List<String> shards) {
        public Cluster {
            shards = List.copyOf(shards);
        }
    }

    /// The part of a shard's log that can be backed up: from `start` to the high watermark, `safeEnd`. `termBefore`
    /// is this log's term at the position where the existing backup ends, and is used to detect divergence.
    record Extent(LogPoint start, long safeEnd, long termBefore) {
        /// Returns true if this log continues the backup, and false if the cluster has discarded messages that
        /// the backup contains. Two logs that have the same term at the same position are identical up to
        /// there.
        boolean isContinuing(LogPoint backup) {
            return backup.position() <= start.position() || backup.term() == termBefore;
        }
    }

    /// The broker's state after every record below `position`.
    record State(long position, MemorySegment bytes) {}

    Cluster cluster() throws IOException;

    /// Returns a log position above all messages that were acknowledged before this call. Returns empty if the
    /// cluster's version does not support this, or the operator chose not to wait for a leader.
    OptionalLong confirmedEnd(String shard) throws IOException;

    /// Returns the available part of the shard's log. Waits for a node that has the log at least up to `end`, the
    /// backup's current end.
    Extent extent(String shard, long end) throws IOException;

    /// Reads one or more complete records starting at `from`, waiting for a node that has them. Returns empty if
    /// retention has deleted them.
    Optional<MemorySegment> records(String shard, long from) throws IOException;

    /// Fetches the next chunk of the messages that the shard retains beyond its commit log, waiting for a node that
    /// can serve the request.
    KeptFetchResponse kept(String shard, KeptFetchRequest request) throws IOException;

    /// Returns the latest checkpoint, waiting for a node that has one.
    State state(String shard) throws IOException;

    /// Sends the next request to the node with this index first. Returns false if there is no such node.
    boolean preferNode(int index);
}
