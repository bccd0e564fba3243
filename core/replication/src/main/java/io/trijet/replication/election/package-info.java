// SPDX-License-Identifier: Apache-2.0
/// Policies and state around elections in `raft`: which members vote, and when a leader transfers leadership. Start
/// with `VoterAdmission` and `LeaderBalancer`. The election itself is in the module `consensus`; `mode.RaftDriver`
/// connects the two, and is not imported here.
@NullMarked
package io.trijet.replication.election;

import org.jspecify.annotations.NullMarked;
