// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// What an operator wants of a forced recovery.
///
/// - `isDryRun`: only to see what it would do.
/// - `acceptsDataLoss`: to have it done even if that may lose acknowledged messages.
/// - `keepsThisSide`: where two recoveries have met, the log of the asked member's side is to go on.
public record RecoveryWish(boolean isDryRun, boolean acceptsDataLoss, boolean keepsThisSide) {
    public static final RecoveryWish PLAN = new RecoveryWish(true, false, false);
    public static final RecoveryWish WITHOUT_LOSS = new RecoveryWish(false, false, false);
    public static final RecoveryWish ACCEPT_DATA_LOSS = new RecoveryWish(false, true, false);
}
