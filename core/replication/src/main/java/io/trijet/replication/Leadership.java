// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Optional;

/// Role of this member, leader or follower, and its term.
public sealed interface Leadership {
    long term();

    /// This member is the leader and accepts writes; `term` fences former leaders. The term's opening record is in
    /// the log.
    record Leading(long term) implements Leadership {}

    /// This member is not the leader. `leader` is empty while the leader is unknown.
    record Following(long term, Optional<NodeId> leader) implements Leadership {}
}
