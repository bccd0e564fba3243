// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Optional;

/// One member's statement about who leads a shard: itself, or the leader that it hears.
/// `term` is the last that the member knows, `leader` is empty if it hears none.
public record LeaderClaim(long term, Optional<NodeId> leader) {}
