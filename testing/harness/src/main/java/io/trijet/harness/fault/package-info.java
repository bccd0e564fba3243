// SPDX-License-Identifier: Apache-2.0
/// Faults that are injected into a cluster of real processes: each is a small class that does it, undoes it,
/// and says whether it had an effect.
///
/// Start with `FaultKind` (what there is, and what it needs) and `Injection` (which class does which kind).
/// They are grouped by what they strike: `ProcessFaults`, `NodeDiskFaults`, `ConnectionFaults`, `LinkFault`,
/// `ClockJump`. `FaultScene` is what they act on. Which fault comes when is up to a `Trial`.
@NullMarked
package io.trijet.harness.fault;

import org.jspecify.annotations.NullMarked;
