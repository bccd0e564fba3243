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
    /// Identity of the cluster; `shards` in the order of their numbers.
    record Cluster(String name, String id, long segmentBytes, List<String> shards) {
        public Cluster {
            shards = List.copyOf(shards);
        }
    }

    /// Available part of a shard's log: its first record follows `start`, and what lies below `safeEnd` never
    /// changes. The record that ends where the backup does is of `termBefore`.
    record Extent(LogPoint start, long safeEnd, long termBefore) {
        /// False if the cluster gave up messages that the backup has: two logs that have a record of one term at one
        /// position are the same up to there.
        boolean isContinuing(LogPoint backup) {
            return backup.position() <= start.position() || backup.term() == termBefore;
        }
    }

    /// The broker's state after every record below `position`.
    record State(long position, MemorySegment bytes) {}

    Cluster cluster() throws IOException;

    /// A position below which the shard's log has all that was acknowledged before the call; empty if the cluster's
    /// version cannot say, or the operator does not want to wait for a leader.
    OptionalLong confirmedEnd(String shard) throws IOException;

    /// Waits for a node that has as much as a backup which ends at `end`.
    Extent extent(String shard, long end) throws IOException;

    /// Whole records from `from` on, at least one; empty if retention has deleted them. Waits for the node that has
    /// them.
    Optional<MemorySegment> records(String shard, long from) throws IOException;

    /// What comes next of the messages that the shard keeps besides its log. Waits for a node that knows.
    KeptFetchResponse kept(String shard, KeptFetchRequest ask) throws IOException;

    /// The youngest checkpoint. Waits for a node that has one.
    State state(String shard) throws IOException;

    /// Sends the next request to the node with this index first. Returns false if there is no such node.
    boolean preferNode(int index);
}
