// SPDX-License-Identifier: Apache-2.0
/// The faults that the lab injects into real processes, and heals again.
///
/// Start with `Faults`, the list of those that are active. `LabFaultKind` says what can be broken, `FaultWish`
/// what somebody wants to break and what that does to the bytes between members, and `NodeFaults` breaks nodes
/// and their disks. Members of a cluster on this machine dial each other through the lab's relays (`harness.relay`).
/// What needs root or a program that the machine does not have says so, and is not offered.
@NullMarked
package io.trijet.lab.fault;

import org.jspecify.annotations.NullMarked;
