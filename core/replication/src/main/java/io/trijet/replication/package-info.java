// SPDX-License-Identifier: Apache-2.0
/// Replication of one commit log between the members of a shard: what the broker sees of it, equal for every mode.
/// Nothing here knows a topic or a client.
///
/// Start with `Replication`, which the broker drives, and `mode`, which has one class for each way to replicate.
/// `follower`, `leader` and `promotion` are the roles of a member, `log` is its log, `wire` has the messages between
/// members, and `detector` judges who lives. These packages import this one, never the reverse.
@NullMarked
package io.trijet.replication;

import org.jspecify.annotations.NullMarked;
