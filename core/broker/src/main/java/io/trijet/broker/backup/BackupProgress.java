// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

/// Receives the progress of a backup or a restore.
public interface BackupProgress {
    BackupProgress NONE = new BackupProgress() {};

    /// Called before the range `[position, end)` of the shard's log is copied.
    default void copyStarted(String shard, long position, long end) {}

    default void at(long position) {}

    /// Called after copying a file of messages retained beyond the commit log. `bytes` is the file's size.
    default void kept(String shard, long bytes) {}

    /// Reports a remark about the result to the operator.
    default void note(String text) {}
}
