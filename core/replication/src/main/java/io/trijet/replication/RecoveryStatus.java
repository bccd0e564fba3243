// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.consensus.Generation;
import java.util.OptionalLong;

/// What forced recoveries mean for a shard on this member now. Immutable.
///
/// - `isSuperseded`: this log may have records that the generation lacks, so nothing is served from it.
/// - `isRestored`: all that are to vote have done so since the recovery.
/// - `waivesZones`: the voters are all in one zone since the recovery, so acknowledgements need no second one.
/// - `checkedFrom`: present while consumers may come who know other messages from this position on.
/// - `conflict`: why this member takes no part, with what to do; empty if it does.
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
