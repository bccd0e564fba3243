// SPDX-License-Identifier: Apache-2.0
/// The test harness for clusters of real node processes: it starts them, puts load on them, breaks them,
/// and proves that nothing acknowledged was lost.
///
/// Start with `Main`, then `cluster` (node processes), `evidence` (what was acknowledged,
/// and where it is now), `trial` (the runner that breaks clusters), and
/// the commands: `bench` (throughput and latency), `failover` (what a switch costs),
/// `chaos` (faults of every kind), `compare` (the modes beside each other), `earlier` (an earlier commit) and `bug`
/// (classic mistakes).
/// Nodes are spoken to over their ports only: `broker` and `server` cannot be imported here.
@NullMarked
package io.trijet.harness;

import org.jspecify.annotations.NullMarked;
