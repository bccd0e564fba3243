// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.util.ArrayDeque;

/// Responses of a leader that wait until every live member serves the data that they refer to.
///
/// Owned by the shard's lane. Each wait is for the safe end at its start, which only increases, and all have the same
/// timeout, so the oldest completes first. The data is already safe and merely not known everywhere yet, so if too many
/// responses wait, the oldest is released immediately.
final class ServedWaits {
    static final Tunable MAX = new Tunable("ServedWaits.MAX", 10_000, 1);

    private final ArrayDeque<Wait> waits = new ArrayDeque<>();
    private final int maxCount;

    ServedWaits(Tuning tuning) {
        maxCount = tuning.get(MAX);
    }

    private record Wait(long position, long deadlineNanos, Runnable then) {}

    void add(long position, long deadlineNanos, Runnable then) {
        if (waits.size() == maxCount) waits.remove().then.run();
        waits.add(new Wait(position, deadlineNanos, then));
    }

    boolean isEmpty() {
        return waits.isEmpty();
    }

    /// Completes the waits that have timed out, or whose data is now readable on every live member. `served` is the
    /// lowest high watermark among those members.
    void release(long served, long nowNanos) {
        for (var oldest = waits.peek(); oldest != null; oldest = waits.peek()) {
            boolean isOver = oldest.position <= served || oldest.deadlineNanos - nowNanos <= 0;
            if (!isOver) return;
            waits.remove();
            oldest.then.run();
        }
    }

    /// Completes all waits when leadership ends, since no further progress reports will arrive.
    void releaseAll() {
        for (int count = waits.size(); count > 0; count--) waits.remove().then.run();
    }
}
