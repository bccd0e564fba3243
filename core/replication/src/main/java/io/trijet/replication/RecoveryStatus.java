// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.consensus.Generation;
import java.util.OptionalLong;

/// The current state of a shard on this member with respect to forced recoveries. Immutable.
///
/// - `isSuperseded`: this log may have records that the generation lacks, so nothing is served from it.
/// - `isRestored`: all intended voters have become voters again since the recovery.
/// - `waivesZones`: all voters have been in one zone since the recovery, so acknowledgements do not require a second
///   zone.
/// - `checkedFrom`: present while consumers may connect that have read different messages from this position on.
/// - `conflict`: why this member does not participate, and what to do; empty if it participates.
public record RecoveryStatus(
        Generation generation,
        boolean isSuperseded,
        boolean isRestored,
        boolean waivesZones,
        OptionalLong checkedFrom,
        String conflict) {
    public static final RecoveryStatus NEVER =
            new RecoveryStatus(Generation.FIRST, false, true, false, OptionalLong.empty(), "");
}
