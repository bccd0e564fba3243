// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.log.DelayedSpace;
import io.trijet.storage.index.TimerIndex;
import io.trijet.storage.index.TimerKey;
import io.trijet.storage.index.TimerScan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Protects pending delayed messages from log retention: those in the oldest part of the log are appended again.
///
/// The leader advances the start of the log only once the copies are committed. Each round scans all timers, so it
/// copies ahead where `DelayedSpace` allows that. Owned by the shard's lane.
final class TimerRoller {
    private static final Tunable STEP_ENTRIES = new Tunable("TimerRoller.STEP_ENTRIES", 1024, 1);
    private static final Tunable STEP_COPIES = new Tunable("TimerRoller.STEP_COPIES", 32, 1);
    private static final Tunable READ_AHEAD_BYTES = new Tunable("TimerRoller.READ_AHEAD_BYTES", 64 << 10, 0);
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

    private final ShardContext context;
    private final DelayedSpace space;
    private final TimerIndex index;
    private final TimerWriter writer;
    private final ArrayDeque<TimerKey> found = new ArrayDeque<>();
    private final Job copying;
    private @Nullable TimerScan scan;
    private long limit;
    private long clearBelow;

    TimerRoller(ShardContext context, TimerLog log, TimerIndex index, TimerWriter writer) {
        this.context = context;
        space = log.space();
        this.index = index;
        this.writer = writer;
        copying = Job.inEach(
                        log.leadership()::termScope, "copying delayed messages", ReadPriority.BACKGROUND, this::step)
                .readingAhead(() -> context.tuned(READ_AHEAD_BYTES));
    }

    /// Discards all progress. Called when leadership changes or the log is truncated.
    void forget() {
        forgetScan();
        clearBelow = 0;
    }

    /// Returns a timer to the index after its delivery was postponed. A scan in progress may have missed the timer
    /// while it was out of the index, and is then abandoned.
    void giveBack(TimerKey timer) {
        index.release(timer);
        if (timer.position() < limit) forgetScan();
    }

    /// Returns true if it is known that no pending delayed message is stored below `position`. Otherwise starts a
    /// scan that copies such messages to the end of the log, so that a later call returns true.
    boolean isClearBelow(long position) {
        if (position <= clearBelow || index.pendingCount() == 0) return true;
        if (!copying.isActive()) begin(position);
        return false;
    }

    private void begin(long position) {
        limit = space.copyBelow(position);
        scan = index.below(limit);
        found.clear();
        copying.wake();
    }

    private Next step() throws IOException, ColdReadException {
        var from = Objects.requireNonNull(scan);
        if (!writer.mayTakeTimers(index.takenCount())) return pause();
        // Until all earlier terms are indexed, messages that were copied in them may still appear pending.
        if (writer.isReady() && copySome(from)) {
            if (!from.isOver() && !writer.isFull()) return Next.MORE;
            if (!from.isOver() || !found.isEmpty() || index.hasTakenBelow(limit)) return pause();
            clearBelow = limit;
        }
        forgetScan();
        return Next.DONE;
    }

    private Next pause() {
        return new Next.At(context.clock().nanos() + PAUSE_NANOS);
    }

    private boolean copySome(TimerScan from) throws IOException, ColdReadException {
        if (found.isEmpty() && !from.isOver())
            found.addAll(CachedReads.attempt(() -> from.next(context.tuned(STEP_ENTRIES))));
        for (int copied = 0; copied < context.tuned(STEP_COPIES) && !found.isEmpty() && !writer.isFull(); copied++)
            if (!copyFirst(from)) return false;
        return true;
    }

    /// Abandons the current scan. The next retention check starts a new one if needed.
    private void forgetScan() {
        copying.cancel();
        scan = null;
        found.clear();
    }

    /// Appends a copy of the first message found, unless it has been delivered meanwhile. Returns false if it
    /// cannot be read or written now.
    private boolean copyFirst(TimerScan from) throws IOException, ColdReadException {
        var waiting = writer.readFirst(found, context.tuned(STEP_COPIES));
        boolean isTaken = CachedReads.attempt(() -> from.take(found.element()));
        var timer = found.remove();
        if (!isTaken) return true;
        if (waiting.isPresent() && writer.appendAgain(writer.again(waiting.get(), timer))) {
            context.meter().add(BrokerMetric.DELAYED_COPIED, 1);
            return true;
        }
        index.release(timer);
        return false;
    }
}
