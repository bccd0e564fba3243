// SPDX-License-Identifier: Apache-2.0
/// `trijet bench --compare`: the modes side by side, with every cell measured in the run.
///
/// Start with `Comparison` (all modes in sequence) and `ModeTrial` (one mode from start to finish), then the failures
/// applied to its cluster: `CrashPass`, `DiskLoss`, `SplitBrain`. `ModeResult` is the result; `ComparisonTable` and
/// `ReportPage` display it.
@NullMarked
package io.trijet.harness.compare;

import org.jspecify.annotations.NullMarked;
