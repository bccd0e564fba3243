// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.mode;

import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.detector.HeartbeatSchedule;
import io.trijet.replication.member.MemberParts;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/// A member's heartbeat on its shard's lane, which also detects whether the lane lags.
final class LaneHeartbeat {
    private final MemberParts parts;
    private final FailureDetector detector;
    private final BooleanSupplier isEnded;
    private final LongConsumer onBeat;
    private final String source;
    private boolean wasLate;
    private boolean isLagging;

    /// Creates a heartbeat that calls `onBeat` with the current time, until the member has stopped.
    LaneHeartbeat(MemberParts parts, FailureDetector detector, BooleanSupplier isEnded, LongConsumer onBeat) {
        this.parts = parts;
        this.detector = detector;
        this.isEnded = isEnded;
        this.onBeat = onBeat;
        source = parts.shard() + " lane";
    }

    void start() {
        beat(parts.clock().nanos());
    }

    boolean isLagging() {
        return isLagging;
    }

    private void beat(long dueNanos) {
        long now = parts.clock().nanos();
        if (!isEnded.getAsBoolean()) {
            watchLane(now - dueNanos);
            onBeat.accept(now);
        }
        if (isEnded.getAsBoolean()) {
            detector.laneLags().report(source, 0);
            return;
        }
        long next = HeartbeatSchedule.after(now, parts.config().pace().heartbeat());
        parts.lane().at(next, () -> beat(next));
    }

    /// Reports the lane (single-threaded executor) as lagging after two consecutive late heartbeats. A single late
    /// heartbeat usually means only that the whole process was paused.
    private void watchLane(long lateNanos) {
        detector.laneLags().report(source, lateNanos);
        boolean isLate = lateNanos >= parts.config().pace().stall().toNanos();
        isLagging = isLate && wasLate;
        wasLate = isLate;
        detector.report(source, isLagging ? Optional.of("its lane is lagging") : Optional.empty());
    }
}
