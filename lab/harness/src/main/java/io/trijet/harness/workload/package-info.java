// SPDX-License-Identifier: Apache-2.0
/// The applications, built on the official client, that use a cluster during a benchmark or a fault test.
///
/// Start with `SendingApplication`, which records the outcome of each send, and `ConsumingApplication`, which records
/// every delivery. `LeaderProbes` detects when a shard accepts messages again. They are independent of the faults.
@NullMarked
package io.trijet.harness.workload;

import org.jspecify.annotations.NullMarked;
