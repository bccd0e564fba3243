// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import java.util.ArrayDeque;

/// Answers of a leader that wait until every live member serves what they tell of.
///
/// Owned by the shard's lane. Asked for with the safe end of the moment, which only rises, and with equal
/// patience: so the oldest is over first. What they tell of is safe and merely not known everywhere yet, so
/// where too many wait the oldest goes at once.
final class ServedWaits {
    static final int MOST = 10_000;

    private final ArrayDeque<Wait> waits = new ArrayDeque<>();

    private record Wait(long position, long deadlineNanos, Runnable then) {}

    void add(long position, long deadlineNanos, Runnable then) {
        if (waits.size() == MOST) waits.remove().then.run();
        waits.add(new Wait(position, deadlineNanos, then));
    }

    boolean isEmpty() {
        return waits.isEmpty();
    }

    /// Every live member serves up to `served`.
    void release(long served, long nowNanos) {
        for (var oldest = waits.peek(); oldest != null; oldest = waits.peek()) {
            boolean isOver = oldest.position <= served || oldest.deadlineNanos - nowNanos <= 0;
            if (!isOver) return;
            waits.remove();
            oldest.then.run();
        }
    }

    /// The leadership has ended: nobody will report any more.
    void releaseAll() {
        for (int count = waits.size(); count > 0; count--) waits.remove().then.run();
    }
}
