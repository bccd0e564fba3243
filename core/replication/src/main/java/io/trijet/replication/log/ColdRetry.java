// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import io.trijet.environment.ColdReadException;
import io.trijet.environment.Lane;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import org.jspecify.annotations.Nullable;

/// Repeats a step of replication once the data that it needs is in the page cache.
///
/// At most one load is in progress, and only the latest step is repeated: it supersedes the earlier ones, or their
/// senders retransmit them. To the protocol this is no different from a delayed or lost message.
///
/// Owned by the shard's lane.
public final class ColdRetry {
    /// The read-ahead, which lets a large checkpoint load in few rounds.
    private static final Tunable READ_AHEAD_BYTES = new Tunable("ColdRetry.READ_AHEAD_BYTES", 4 << 20, 1 << 16);

    private final ReplicatedLog local;
    private final Lane lane;
    private final int readAheadBytes;
    /// The step to repeat; null unless a load is in progress.
    private ReplicatedLog.@Nullable Work waiting;

    public ColdRetry(ReplicatedLog local, Lane lane, Tuning tuning) {
        this.local = local;
        this.lane = lane;
        readAheadBytes = tuning.get(READ_AHEAD_BYTES);
    }

    /// Runs `step` after the load, unless the member has stopped. The step must check its preconditions again.
    public void after(ColdReadException cold, ReplicatedLog.Work step) {
        if (waiting == null) cold.load(lane, ReadPriority.CLIENT, readAheadBytes, this::loaded);
        waiting = step;
    }

    private void loaded() {
        var step = waiting;
        waiting = null;
        if (step != null) local.attempt(step);
    }
}
