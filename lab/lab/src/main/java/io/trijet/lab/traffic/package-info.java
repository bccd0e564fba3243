// SPDX-License-Identifier: Apache-2.0
/// The lab's own messages: sent through the official client, recorded, and verified on the replicas.
///
/// Start with `Sender` (one run of sends), `Ledger` (every acknowledged send, on disk) and `Evidence` (one send or
/// verify run at a time). `Traffic` sends until it is stopped, `SendMeter` holds the statistics of the last second, and
/// `VerificationRule` gives the verdict. Nothing here starts nodes or injects faults.
@NullMarked
package io.trijet.lab.traffic;

import org.jspecify.annotations.NullMarked;
