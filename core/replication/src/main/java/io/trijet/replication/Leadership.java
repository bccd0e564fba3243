// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Optional;

/// Role of this member, leader or follower, and its term.
public sealed interface Leadership {
    long term();

    /// Writes are accepted here; `term` fences anything a former leader left behind. Its opening record is in
    /// the log.
    record Leading(long term) implements Leadership {}

    /// Another member leads; empty while it is not known which.
    record Following(long term, Optional<NodeId> leader) implements Leadership {}
}
