// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Optional;

/// Role of this member, leader or follower, and its term.
public sealed interface Leadership {
    long term();

    /// This member is the leader and accepts writes. It has already appended the first record of `term`, and that
    /// term fences former leaders.
    record Leading(long term) implements Leadership {}

    /// This member is not the leader. `leader` is empty while the leader is unknown.
    record Following(long term, Optional<NodeId> leader) implements Leadership {}
}
