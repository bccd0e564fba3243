// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;

/// An index that is built from the commit log and can be rebuilt from it. Positions are record boundaries.
///
/// Owned by the shard's lane. After a restart it is complete up to `position`.
public interface LogIndex extends AutoCloseable {
    /// Everything below is indexed: feed records from here on. 0 if empty.
    long position();

    /// Everything below is indexed and durable: the log above it is still needed.
    long durablePosition();

    /// The log must be kept from here on for messages that the index refers to. Asked on the leader only, when
    /// it decides where the log begins.
    default long oldestReferred() {
        return Long.MAX_VALUE;
    }

    /// Everything below `position` was fed. May write to the disk.
    void fedTo(long position) throws IOException;

    /// Writes a part of what is only in memory, however little that is: the log is to become shorter. Called every
    /// second until `durablePosition` is high enough.
    void writeOn() throws IOException;

    /// Frees what exceeds its part of the memory budget, which shrinks as other indexes grow. Called every second.
    default void trim() throws IOException {}

    /// Forgets what records at or above `position` said, and perhaps some below: the log was cut there.
    void truncateAfter(long position) throws IOException;

    /// Forgets what records below `position` said: the log no longer has them.
    void deleteBelow(long position) throws IOException;

    @Override
    void close();
}
