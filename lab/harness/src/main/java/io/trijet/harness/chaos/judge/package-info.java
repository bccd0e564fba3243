// SPDX-License-Identifier: Apache-2.0
/// The checks of a chaos run, applied to the history recorded during the run and the data read back after it. All are
/// pure.
///
/// Start with `HistoryChecker` (the recorded history, and the checks) and `Findings` (the violations counted, and which
/// of them a mode allows).
@NullMarked
package io.trijet.harness.chaos.judge;

import org.jspecify.annotations.NullMarked;
