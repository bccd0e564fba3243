// SPDX-License-Identifier: Apache-2.0
/// Simulates whole clusters of production broker nodes in one thread and virtual time, with load and faults from one
/// seed. Nothing here reads a real clock, disk or socket, and all random numbers come from the seed.
///
/// Start with `SimulationRun` (one seed from start to result), `RunPlan` (what a seed decides), `SimulatedCluster` and
/// `SimulatedMember` (`BrokerNode`s on simulated machines). `SimulatedLoad` has the applications, each on a
/// `SimulatedClient` that speaks the real protocol; `FaultInjector` and `FaultSchedule` inject faults, and
/// `SimulatedOperator` intervenes like an operator. `InvariantWatcher` checks during the run, the package `checker`
/// after it.
@NullMarked
package io.trijet.simulation;

import org.jspecify.annotations.NullMarked;
