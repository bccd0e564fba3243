// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

/// Receives the progress of a backup or a restore.
public interface BackupProgress {
    BackupProgress NONE = new BackupProgress() {};

    /// The shard's log in `[position, end)` is copied now.
    default void begins(String shard, long position, long end) {}

    default void at(long position) {}

    /// A file of this size was copied, with messages that outlive the log.
    default void kept(String shard, long bytes) {}

    /// Something that the operator should know about the result.
    default void note(String text) {}
}
