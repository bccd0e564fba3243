// SPDX-License-Identifier: Apache-2.0
/// Faults that are injected into a cluster of real processes. Each is a small class that applies the fault, reverts it,
/// and reports whether it had an effect.
///
/// Start with `FaultKind` (the kinds and their prerequisites) and `Injection` (which class implements which kind). They
/// are grouped by what they affect: `ProcessFaults`, `NodeDiskFaults`, `ConnectionFaults`, `LinkFault`, `ClockJump`.
/// `FaultScene` is the cluster they act on. A `Trial` decides which fault comes when.
@NullMarked
package io.trijet.harness.fault;

import org.jspecify.annotations.NullMarked;
