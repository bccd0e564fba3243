// SPDX-License-Identifier: Apache-2.0
/// Kills hung nodes and restarts dead ones. Imports no other module: `Watchdog.Nodes` supplies the nodes, and the means
/// to probe and kill them.
///
/// Start with `Watchdog`, which probes on a dedicated thread. `WatchdogRule` decides when an unresponsive node is hung
/// (`ProcessorWait` distinguishes it from a starved one), and `RestartRule` whether and when a dead one is restarted.
/// Used by the lab, by failover trials, and by `server`, which can be the parent of its own node.
@NullMarked
package io.trijet.watchdog;

import org.jspecify.annotations.NullMarked;
