// SPDX-License-Identifier: Apache-2.0
/// The lab: a control plane that supervises node processes on this machine, sends messages, injects faults, and
/// verifies the result.
///
/// Start with `Main`, then `Lab`, which wires the parts together. Each package depends only on those listed before it:
///
/// - `http`: access control, request parsing and response writing
/// - `watch`: rules that derive the cluster's state and events
/// - `traffic`: sends messages, records acknowledgements, and compares them with the contents of the replicas
/// - `operation`: long-running operations, such as commands that start their own clusters
/// - `cluster`: node supervision, and the learner's session
/// - `fault`: fault injection and healing
/// - `api`: the endpoints, the event stream, and the thread that polls the cluster for them
///
/// The code is blocking and runs on virtual threads. It communicates with nodes only through their ports.
@NullMarked
package io.trijet.lab;

import org.jspecify.annotations.NullMarked;
