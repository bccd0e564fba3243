// SPDX-License-Identifier: Apache-2.0
/// Transfer of a snapshot to a follower whose log cannot be continued: `SnapshotSender` and `SnapshotReceiver`.
/// `log.SnapshotInstall` makes it the member's state, and is not imported here.
@NullMarked
package io.trijet.replication.snapshot;

import org.jspecify.annotations.NullMarked;
