// SPDX-License-Identifier: Apache-2.0
/// Faults that the lab injects into real processes and heals.
///
/// Start with `ActiveFaults`, the list of active faults. `LabFaultKind` lists the kinds, `FaultRequest` is a request
/// for a
/// fault
/// and defines its effect on the traffic between members, and `NodeFaults` applies process and disk faults. Members of
/// a cluster on this machine connect to each other through the lab's relays (`harness.relay`). A fault that needs root
/// or a program that is not installed is reported as unavailable, with the reason.
@NullMarked
package io.trijet.lab.fault;

import org.jspecify.annotations.NullMarked;
