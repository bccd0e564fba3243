// SPDX-License-Identifier: Apache-2.0
/// Cluster-wide operations: `SettledRule` (whether all nodes are stable and in sync) and `RollingRestart`. Independent
/// of the command line, and opens no connections: its callers query the nodes.
@NullMarked
package io.trijet.tools.cluster;

import org.jspecify.annotations.NullMarked;
