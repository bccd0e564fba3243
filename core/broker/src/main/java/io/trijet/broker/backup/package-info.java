// SPDX-License-Identifier: Apache-2.0
/// Backup and restore: copies a running cluster to a directory, and creates new clusters from that copy.
///
/// Start with `BackupRun`. Below its safe end, a shard's log is immutable and identical on every replica. A run
/// therefore reads it from any node (`ClusterSource`) and resumes the copy in the `BackupDirectory` where the previous
/// run ended or was interrupted. `Restore` writes what the `BackupManifest` lists into data directories that are being
/// formatted. `BlockingLog` is a blocking `CommitLog` for commands. The commands and the simulator use this package; a
/// running node uses only `ConfirmedEnd`.
@NullMarked
package io.trijet.broker.backup;

import org.jspecify.annotations.NullMarked;
