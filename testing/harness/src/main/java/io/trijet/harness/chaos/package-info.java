// SPDX-License-Identifier: Apache-2.0
/// `trijet chaos`: a cluster under the official client is broken in every way there is, healed, and judged.
///
/// Start with `ChaosCommand` (what was asked for), `ChaosRun` (one scenario on one cluster,
/// from its start to its verdict), `ChaosResult` (what it came to), and the packages: `scenario` (which steps)
/// and `judge` (what was promised, and what is there). These import nothing of this one.
@NullMarked
package io.trijet.harness.chaos;

import org.jspecify.annotations.NullMarked;
