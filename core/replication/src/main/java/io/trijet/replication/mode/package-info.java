// SPDX-License-Identifier: Apache-2.0
/// The replication modes, one class each: `StandaloneReplication` (`single`), `FixedLeaderReplication` (`async`,
/// `sync`) and `RaftReplication` (`raft`). Start with `ReplicationFactory`. These classes assemble the other packages,
/// none of which imports this one.
@NullMarked
package io.trijet.replication.mode;

import org.jspecify.annotations.NullMarked;
