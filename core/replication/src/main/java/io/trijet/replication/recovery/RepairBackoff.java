// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.recovery;

import io.trijet.storage.kept.KeptExchange.Damaged;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// The backoff before the other members are asked again for kept messages that none of them could provide.
///
/// Each range has its own backoff, so one that is lost everywhere delays no other. The backoff doubles whenever files
/// were transferred without success. Owned by the shard's lane.
final class RepairBackoff {
    /// The longest pause, as a multiple of the shortest.
    static final int MAX_FACTOR = 512;

    private final long shortestNanos;
    private final Map<Damaged, Pause> pauses = new HashMap<>();

    private record Pause(int factor, long untilNanos) {}

    RepairBackoff(long shortestNanos) {
        this.shortestNanos = shortestNanos;
    }

    boolean isDue(Damaged range, long nowNanos) {
        var pause = pauses.get(range);
        return pause == null || nowNanos - pause.untilNanos >= 0;
    }

    /// Starts the backoff after no member could provide `range`. Returns true for the range's first failure.
    boolean failed(Damaged range, boolean hasTransferred, long nowNanos) {
        var last = pauses.get(range);
        int factor = last == null ? 1 : Math.min(MAX_FACTOR, last.factor * (hasTransferred ? 2 : 1));
        pauses.put(range, new Pause(factor, nowNanos + factor * shortestNanos));
        return last == null;
    }

    /// Forgets the ranges that are no longer damaged.
    void retain(Collection<Damaged> damaged) {
        pauses.keySet().retainAll(damaged);
    }
}
