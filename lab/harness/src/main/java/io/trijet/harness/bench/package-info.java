// SPDX-License-Identifier: Apache-2.0
/// The benchmark. Start with `BenchCommand` (the options), `BenchTarget` (a temporary or an existing cluster), `Load`
/// (the official or the lean client), `Tally` (the outcome of each message) and `BenchReport` (all results). It injects
/// no faults.
@NullMarked
package io.trijet.harness.bench;

import org.jspecify.annotations.NullMarked;
