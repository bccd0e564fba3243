// SPDX-License-Identifier: Apache-2.0
/// A cluster of node processes on this machine: its layout, its files, its processes, and the HTTP each node speaks.
///
/// Start with `ClusterPlan` (who listens where), `ClusterDirectory` (what lies on the disk), `NodeProcess` (one
/// child process) and `NodeApiClient` (what to ask it). `StartWait` waits for nodes that start, and `StartProgress`
/// decides for how long. The lab, the benchmark and the failover trials start their nodes through here.
/// Nothing here decides anything about replication: nodes are black boxes.
@NullMarked
package io.trijet.harness.cluster;

import org.jspecify.annotations.NullMarked;
