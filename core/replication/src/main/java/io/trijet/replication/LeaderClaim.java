// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Optional;

/// One member's report of a shard's leader: itself, or the leader from which it receives messages. `term` is the latest
/// that the member knows; `leader` is empty if it is in contact with no leader.
public record LeaderClaim(long term, Optional<NodeId> leader) {}
