// SPDX-License-Identifier: Apache-2.0
/// Backup and restore: a copy of a running cluster in a directory, and new clusters made from it.
///
/// Start with `BackupRun`. Below its safe end a shard's log never changes and is the same on every replica.
/// So the run reads it from any node (`ClusterSource`) and continues the copy in the `BackupDirectory` where the last
/// run, or an interrupted one, ended. `Restore` writes what the `BackupManifest` names into data directories that are
/// being formatted. `WaitedLog` is a `CommitLog` for commands, which wait. The commands and the simulator use this; a
/// running node uses only `ConfirmedEnd`.
@NullMarked
package io.trijet.broker.backup;

import org.jspecify.annotations.NullMarked;
