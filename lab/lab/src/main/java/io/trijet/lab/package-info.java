// SPDX-License-Identifier: Apache-2.0
/// The lab: the control plane that supervises node processes on this machine, sends, breaks, and verifies.
///
/// Start with `Main`, then `Lab` (assembly). Its packages, each using only those before it:
///
/// - `http`: who may call, how requests are read and answers written
/// - `watch`: how the cluster stands and what happened, as rules
/// - `traffic`: sending, remembering what was acknowledged, and comparing it with what the replicas hold
/// - `operation`: what takes its time, such as commands that bring clusters of their own
/// - `cluster`: which node runs, and why not; the learner's session
/// - `fault`: breaking and healing
/// - `api`: the endpoints, the stream of events, and the thread that looks at the cluster for them
///
/// Blocking, straight-line code on virtual threads; nodes are only ever spoken to over their ports.
@NullMarked
package io.trijet.lab;

import org.jspecify.annotations.NullMarked;
