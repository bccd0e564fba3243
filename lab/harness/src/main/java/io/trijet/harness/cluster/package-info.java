// SPDX-License-Identifier: Apache-2.0
/// A cluster of node processes on this machine: its layout, its files, its processes, and each node's HTTP API.
///
/// Start with `ClusterPlan` (nodes and ports), `ClusterDirectory` (the files on disk), `NodeProcess` (one child
/// process) and `NodeApiClient` (its HTTP client). `StartWait` waits for starting nodes, and `StartProgress` decides
/// for how long. The lab, the benchmark and the failover trials start their nodes through this package. It has no
/// replication logic: nodes are black boxes.
@NullMarked
package io.trijet.harness.cluster;

import org.jspecify.annotations.NullMarked;
