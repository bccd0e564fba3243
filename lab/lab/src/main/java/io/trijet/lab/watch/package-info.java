// SPDX-License-Identifier: Apache-2.0
/// The state of the cluster as seen from outside, and what happened between two looks. No node is asked here.
///
/// Start with `ClusterSnapshot` (one look, with what is remembered of nodes that do not answer),
/// then the rules, all pure: `GroupRule` (who leads, and a broker name for people), `VerdictRule` (the sentence)
/// and `EventRule` (what happened). `EventLog`, `Samples` and `Failovers` (what each change of a leader took)
/// remember; `State` is what callers get.
@NullMarked
package io.trijet.lab.watch;

import org.jspecify.annotations.NullMarked;
