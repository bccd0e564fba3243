// SPDX-License-Identifier: Apache-2.0
/// Kills hung nodes and restarts dead ones. Imports no other module: `Watchdog.Nodes` says which nodes there are,
/// and how they are probed and killed.
///
/// Start with `Watchdog`, which probes on a thread of its own. `WatchdogRule` decides when a node that does not
/// answer is hung (`ProcessorWait` tells it from a starved one), `RestartRule` whether and when a dead one is started
/// again. Used by the lab, by failover trials, and by `server`, which can be the parent of its own node.
@NullMarked
package io.trijet.watchdog;

import org.jspecify.annotations.NullMarked;
