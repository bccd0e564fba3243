// SPDX-License-Identifier: Apache-2.0
/// The benchmark. Start with `BenchCommand` (what was asked), `BenchTarget` (a cluster of its own,
/// or a running one), `Load` (the official or the lean client), `Tally` (what came of each message)
/// and `BenchReport` (every figure). It injects no fault.
@NullMarked
package io.trijet.harness.bench;

import org.jspecify.annotations.NullMarked;
