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

    /// Returns the position of the oldest message that this index still needs, such as the half message of an open
    /// transaction. The leader does not advance the log's start beyond it.
    default long oldestReferred() {
        return Long.MAX_VALUE;
    }

    /// Called when all records below `position` have been added. May write to the disk.
    void fedTo(long position) throws IOException;

    /// Returns true if `fedTo` has left writing to later tasks, because a large record added many entries at once
    /// or the index exceeds its memory limit. Until that is done, more entries would only fill the memory.
    default boolean isOverdue() {
        return false;
    }

    /// Does one task's share of the overdue writing, if there is any.
    default void writeOverdue() throws IOException {}

    /// Writes some of the in-memory entries, however few there are, so that old log segments can be deleted. Called
    /// every second until `durablePosition` is high enough.
    void flushStep() throws IOException;

    /// Frees memory if this index exceeds its memory limit. Called every second, because the limit shrinks as the
    /// node's other indexes grow.
    default void trim() throws IOException {}

    /// Removes the entries of records at or above `position`, where the log was truncated. May also remove some
    /// earlier entries.
    void truncateAfter(long position) throws IOException;

    /// Returns true if `deleteBelow(position)` would read no file when called in this task. Otherwise reads what it
    /// needs in later tasks, and then runs `retry`, which must call this method again.
    default boolean prepareDeletion(long position, Runnable retry) throws IOException {
        return true;
    }

    /// Removes the entries of records below `position`, which were deleted from the log.
    void deleteBelow(long position) throws IOException;

    @Override
    void close();
}
