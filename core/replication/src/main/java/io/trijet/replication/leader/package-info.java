// SPDX-License-Identifier: Apache-2.0
/// The leader role: replicates the log to each follower, and decides how far it is committed.
/// Start with `LeaderRole`, `FollowerReplicator` and `CommitRule`.
/// Does not know how a leader is chosen: imports neither `mode` nor `election`.
@NullMarked
package io.trijet.replication.leader;

import org.jspecify.annotations.NullMarked;
