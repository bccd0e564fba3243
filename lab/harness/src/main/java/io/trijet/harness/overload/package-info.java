// SPDX-License-Identifier: Apache-2.0
/// `bench overload`: offers a cluster more than it can take. Start with `OverloadCommand` (the options), `OverloadRun`
/// (the steps on one cluster) and `OverloadReport` (figures and aims). The load comes from another process,
/// `LoadGenerator`, in which an `OfferRound` paces the sends and a `SendLedger` records their outcomes.
@NullMarked
package io.trijet.harness.overload;

import org.jspecify.annotations.NullMarked;
