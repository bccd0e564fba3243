// SPDX-License-Identifier: Apache-2.0
/// Verifies that no acknowledged message is lost. Start with `VerificationResult` (over all replicas) and
/// `Expectation`.
/// `SentMessage` and `DeliveredMessage` record sends and deliveries, `MessageBody` identifies a message, and `ReadBack`
/// reads what each replica actually holds, for `ReplicaTally` to compare. Independent of commands and faults.
@NullMarked
package io.trijet.harness.evidence;

import org.jspecify.annotations.NullMarked;
