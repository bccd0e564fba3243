// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.mode;

import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.replication.detector.FailureDetector;
import io.trijet.replication.detector.HeartbeatSchedule;
import io.trijet.replication.member.MemberParts;
import java.util.Optional;
import java.util.function.LongConsumer;

/// A member's heartbeat on its shard's lane, which also detects whether the lane lags.
final class LaneHeartbeat {
    private final MemberParts parts;
    private final FailureDetector detector;
    private final LongConsumer onBeat;
    private final String source;
    private long dueNanos;
    private boolean wasLate;
    private boolean isLagging;

    /// Creates a heartbeat that calls `onBeat` with the current time, until the member has stopped.
    LaneHeartbeat(MemberParts parts, FailureDetector detector, LongConsumer onBeat) {
        this.parts = parts;
        this.detector = detector;
        this.onBeat = onBeat;
        source = parts.shard() + " lane";
    }

    void start() {
        dueNanos = parts.clock().nanos();
        parts.scope().whenClosed(() -> detector.laneLags().report(source, 0));
        Job.in(parts.scope(), "the heartbeat", ReadPriority.CLIENT, this::beat).run();
    }

    boolean isLagging() {
        return isLagging;
    }

    private Job.Next beat() {
        long now = parts.clock().nanos();
        watchLane(now - dueNanos);
        onBeat.accept(now);
        dueNanos = HeartbeatSchedule.after(now, parts.config().pace().heartbeat());
        return new Job.Next.At(dueNanos);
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
