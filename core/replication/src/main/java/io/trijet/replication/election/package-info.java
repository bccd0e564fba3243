// SPDX-License-Identifier: Apache-2.0
/// Policies and state around elections in `raft`: who votes, and when a leader hands its shard to another member.
/// Start with `VoterAdmission` and `LeaderBalancer`. The election itself is in the module `consensus`;
/// `mode.RaftDriver` connects the two, and is not imported here.
@NullMarked
package io.trijet.replication.election;

import org.jspecify.annotations.NullMarked;
