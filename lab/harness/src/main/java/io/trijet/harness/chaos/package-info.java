// SPDX-License-Identifier: Apache-2.0
/// `trijet chaos`: injects faults of every kind into a cluster under load from the official client, heals them, and
/// checks the guarantees.
///
/// Start with `ChaosCommand` (the options), `ChaosRun` (one scenario on one cluster, from start to verdict),
/// `ChaosResult` (its result), and the subpackages `scenario` (the steps) and `judge` (the checks of the guarantees).
/// The subpackages do not import this package.
@NullMarked
package io.trijet.harness.chaos;

import org.jspecify.annotations.NullMarked;
