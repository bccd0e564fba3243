// SPDX-License-Identifier: Apache-2.0
/// Replication of one commit log between the members of a shard: the interface that the broker sees, which is the same
/// in every mode. Independent of topics and clients.
///
/// Start with `Replication`, which the broker drives, and `mode`, which has one class per replication mode. `follower`,
/// `leader` and `promotion` are the roles of a member, `log` is its log, `wire` has the messages between members, and
/// `detector` is the failure detector. These packages import this one, never the reverse.
@NullMarked
package io.trijet.replication;

import org.jspecify.annotations.NullMarked;
