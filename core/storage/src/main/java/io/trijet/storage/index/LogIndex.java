// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;

/// An index that is built from the commit log and can be rebuilt from it. Positions are record boundaries.
///
/// Owned by the shard's lane. After a restart it is complete up to `position`.
public interface LogIndex extends AutoCloseable {
    /// Returns the position up to which the log is indexed, where indexing must continue; 0 for an empty index.
    long position();

    /// Returns the position up to which the index is durable. The log above it is still needed.
    long durablePosition();

    /// Returns the position from which the log must be retained for messages that the index refers to. Called only
    /// on the leader, when it chooses the log's start.
    default long oldestReferred() {
        return Long.MAX_VALUE;
    }

    /// Called when all records below `position` have been added. May write to the disk.
    void fedTo(long position) throws IOException;

    /// Writes some of the in-memory entries, however few there are, so that old log segments can be deleted. Called
    /// every second until `durablePosition` is high enough.
    void flushStep() throws IOException;

    /// Frees memory that exceeds this index's share of the budget, which shrinks as other indexes grow. Called
    /// every second.
    default void trim() throws IOException {}

    /// Removes the entries of records at or above `position`, where the log was truncated. May also remove some
    /// earlier entries.
    void truncateAfter(long position) throws IOException;

    /// Removes the entries of records below `position`, which were deleted from the log.
    void deleteBelow(long position) throws IOException;

    @Override
    void close();
}
