// SPDX-License-Identifier: Apache-2.0
/// The failure detector of a node: heartbeats between nodes, what silence means, and how many shards each node leads.
/// Start with `FailureDetector` and `HealthRule`. Knows no shard's log or role.
@NullMarked
package io.trijet.replication.detector;

import org.jspecify.annotations.NullMarked;
