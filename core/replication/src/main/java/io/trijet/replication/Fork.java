// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// A place where a shard's history changed. From `position` on, clients may have read records that the log does not
/// have. All records written since have `term` or a higher one.
public record Fork(Cause cause, long term, long position) {
    /// The reason why the log started a new history, possibly losing records. The names of the constants are
    /// persisted.
    public enum Cause {
        RESTORE,
        /// An empty cluster has replaced one that was lost.
        REBUILD,
        RECOVERY,
        /// An operator has allowed a node to continue from an older copy of its data directory, which lacks
        /// acknowledged records.
        ROLLBACK,
        /// Comes last, because the first of several forks at one position is logged, and this cause validates
        /// the fewest offsets.
        PROMOTION
    }
}
