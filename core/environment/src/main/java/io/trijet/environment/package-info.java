// SPDX-License-Identifier: Apache-2.0
/// Interfaces to everything outside a node's own logic: time, threads, disk, network, randomness and metrics.
///
/// Read `Environment` first, then `Lane` (a serial executor), `Disk`, `Network` and `Connection`. `runtime` implements
/// them for production, `world` for simulation. Code that uses them cannot distinguish the two, and must not try to.
/// Both kinds of lane share `YieldedTasks`.
@NullMarked
package io.trijet.environment;

import org.jspecify.annotations.NullMarked;
