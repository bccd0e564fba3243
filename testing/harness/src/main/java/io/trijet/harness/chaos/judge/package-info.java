// SPDX-License-Identifier: Apache-2.0
/// The checks of a chaos run, on what was recorded while it ran and read back after it. All of it is pure.
///
/// Start with `Judge` (the recorded history, and the checks) and `Findings` (what they counted,
/// and which of it a mode allows).
@NullMarked
package io.trijet.harness.chaos.judge;

import org.jspecify.annotations.NullMarked;
