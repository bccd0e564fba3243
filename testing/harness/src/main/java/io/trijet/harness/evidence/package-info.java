// SPDX-License-Identifier: Apache-2.0
/// The check that nothing acknowledged is lost. Start with `Proof` (over all replicas) and `Expectation`.
/// `SentMessage` and `DeliveredMessage` record what was sent and delivered, `MessageBody` says which message it is,
/// and `ReadBack` reads what each replica really holds, for `ReplicaTally` to compare. Knows no command and no fault.
@NullMarked
package io.trijet.harness.evidence;

import org.jspecify.annotations.NullMarked;
