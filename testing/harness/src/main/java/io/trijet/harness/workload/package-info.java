// SPDX-License-Identifier: Apache-2.0
/// The applications that a cluster serves while it is measured or broken, with the official client.
///
/// Start with `SendingApplication`, which records how each send ended, and `ConsumingApplication`, which records all
/// that it was given. `LeaderProbes` tells when a broker name takes messages again. They know nothing of faults.
@NullMarked
package io.trijet.harness.workload;

import org.jspecify.annotations.NullMarked;
