// SPDX-License-Identifier: Apache-2.0
/// The lab's own messages: sent through the official client, remembered, and looked for on the replicas.
///
/// Start with `Sender` (one run of sends), `Ledger` (every acknowledged send, on the disk)
/// and `Evidence` (one run of sending or verifying at a time). `Traffic` sends until it is stopped,
/// `SendMeter` has the figures of the last second, and `VerificationRule` gives the verdict. Starts and breaks no
/// node.
@NullMarked
package io.trijet.lab.traffic;

import org.jspecify.annotations.NullMarked;
