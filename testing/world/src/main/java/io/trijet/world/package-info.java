// SPDX-License-Identifier: Apache-2.0
/// A deterministic simulation of time, disks, networks and processes, in one thread and from one seed.
/// Nothing here knows what a log, a topic or a leader is.
///
/// Start with `World` (the event queue), then `SimulatedNode` (a machine whose process can be killed, paused
/// and started again on the same disk, or lose power), then the implementations of `environment`: `SimulatedLane`,
/// `SimulatedDisk`, `SimulatedNetwork`, `SimulatedConnection`, `VirtualClock`, `RecordingMeter`.
/// The tests of every module and the simulator run the production classes on these.
@NullMarked
package io.trijet.world;

import org.jspecify.annotations.NullMarked;
