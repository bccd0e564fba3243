// SPDX-License-Identifier: Apache-2.0
/// `trijet failover`: measures what a leader change costs clients, by injecting faults into a temporary cluster under
/// load from the unmodified official client.
///
/// Start with `FailoverCommand`, `FailoverTrial` (one fault from start to finish) and `Report`. `ControllerTrial`
/// measures Apache RocketMQ for comparison.
@NullMarked
package io.trijet.harness.failover;

import org.jspecify.annotations.NullMarked;
