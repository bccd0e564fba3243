// SPDX-License-Identifier: Apache-2.0
/// The runner that all commands use which break a cluster: start, load, break, judge.
///
/// Start with `Trial`, which plays `Step`s on a cluster of its own, and keeps a `Fault` for each that it injects.
/// Scenarios are text: `kill leader, hold 8, heal, settle`.
@NullMarked
package io.trijet.harness.trial;

import org.jspecify.annotations.NullMarked;
