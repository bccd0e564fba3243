// SPDX-License-Identifier: Apache-2.0
/// Checks of a finished run against the history of everything that its clients did.
///
/// Start with `ClientCall` and `ClientHistory` (the calls), `ReplicaContents` (the final state of each replica),
/// `Guarantee` (what the mode promises), then `Checks`. Nothing here knows whether the clients were simulated.
@NullMarked
package io.trijet.simulation.checker;

import org.jspecify.annotations.NullMarked;
