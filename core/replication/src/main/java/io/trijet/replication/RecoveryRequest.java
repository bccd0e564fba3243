// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// The options of a forced recovery, as requested by an operator.
///
/// - `isDryRun`: only report what the recovery would do.
/// - `acceptsDataLoss`: proceed even if acknowledged messages may be lost.
/// - `keepsThisSide`: if two recoveries conflict, keep the log of the queried member's side.
public record RecoveryRequest(boolean isDryRun, boolean acceptsDataLoss, boolean keepsThisSide) {
    public static final RecoveryRequest PLAN = new RecoveryRequest(true, false, false);
    public static final RecoveryRequest WITHOUT_LOSS = new RecoveryRequest(false, false, false);
    public static final RecoveryRequest ACCEPT_DATA_LOSS = new RecoveryRequest(false, true, false);
}
