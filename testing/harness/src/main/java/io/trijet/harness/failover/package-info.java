// SPDX-License-Identifier: Apache-2.0
/// `trijet failover`: what a switch to another leader costs the clients, measured with faults on a cluster of its own
/// under the unmodified official client.
///
/// Start with `FailoverCommand`, `FailoverTrial` (one fault from beginning to end) and `Report`.
@NullMarked
package io.trijet.harness.failover;

import org.jspecify.annotations.NullMarked;
