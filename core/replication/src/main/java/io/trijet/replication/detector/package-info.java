// SPDX-License-Identifier: Apache-2.0
/// The failure detector of a node: heartbeats between nodes, the interpretation of missed heartbeats, and how many
/// shards each node leads. Start with `FailureDetector` and `HealthRule`. Independent of any shard's log or role.
@NullMarked
package io.trijet.replication.detector;

import org.jspecify.annotations.NullMarked;
