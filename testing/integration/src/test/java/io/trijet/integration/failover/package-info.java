// SPDX-License-Identifier: Apache-2.0
/// Failovers: real processes that are killed, paused and promoted while the official client sends and reads.
/// Start with `RaftFailoverTest`. No test uses `cluster.SharedCluster`.
@NullMarked
package io.trijet.integration.failover;

import org.jspecify.annotations.NullMarked;
