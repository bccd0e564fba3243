// SPDX-License-Identifier: Apache-2.0
/// The harness for clusters of real node processes: it starts them, applies load, injects faults, and verifies that no
/// acknowledged message was lost.
///
/// Start with `Main`, then `cluster` (node processes), `evidence` (what was acknowledged, and where it is now), `trial`
/// (the runner that injects faults), and the commands: `bench` (throughput and latency), `failover` (the cost of a
/// leader change), `chaos` (faults of every kind), `day` (an ordinary day), `compare` (the modes side by side),
/// `earlier` (an earlier commit) and `bug` (classic bugs). Nodes are reached only through their ports: `broker` and
/// `server` cannot be imported here.
@NullMarked
package io.trijet.harness;

import org.jspecify.annotations.NullMarked;
