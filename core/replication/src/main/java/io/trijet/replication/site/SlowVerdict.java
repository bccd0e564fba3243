// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import java.time.Duration;

/// Turns the readings of `SlowRule` into a verdict that does not flap. Not thread-safe; has no clock.
///
/// A node becomes slow after several consecutive slow readings. Once it is fast again it waits for a cool-down period,
/// which doubles with each relapse, and only then may lead again.
final class SlowVerdict {
    static final int READINGS_IN_A_ROW = 6;
    /// The factor by which more slow readings are required to declare a node slow under CPU contention. Nodes that
    /// compete for a CPU take turns falling behind for a few seconds, which should not move leadership.
    private static final int CONTENDED_PER_READING = 10;

    static final long FIRST_COOL_DOWN_NANOS = Duration.ofSeconds(30).toNanos();
    private static final int MAX_DOUBLINGS = 6;

    /// How long a node must stay healthy before its cool-down is reset to the initial length. The cool-down is the
    /// wait before a formerly slow node may lead again, and doubles with each relapse.
    private static final long RESET_AFTER_NANOS = Duration.ofHours(1).toNanos();

    enum State {
        FIT,
        SLOW,
        RESTING
    }

    private State state = State.FIT;
    private SlowCause cause = SlowCause.DISK;
    private int inARow;
    private int contended;
    private int relapses = -1;
    /// The time at which the current state was entered.
    private long sinceNanos;

    State state() {
        return state;
    }

    /// Returns the cause of the most recent slow period.
    SlowCause cause() {
        return cause;
    }

    long coolDownLeftNanos(long nowNanos) {
        return sinceNanos + (FIRST_COOL_DOWN_NANOS << Math.min(relapses, MAX_DOUBLINGS)) - nowNanos;
    }

    /// Updates the state with a latency reading. `isNeeded` is true if at least half of the nodes, including this
    /// one, are slow or cooling down after being slow. This node's cool-down then ends immediately, so that it may
    /// lead again.
    void next(SlowRule.Reading reading, boolean isNeeded, long nowNanos) {
        boolean speaksAgainst =
                state == State.SLOW ? reading.isFast() : reading.cause().isPresent();
        if (!speaksAgainst) forgetReadings();
        else if (!reading.isContended() || ++contended % CONTENDED_PER_READING == 0) inARow++;
        if (state == State.SLOW) {
            cause = reading.cause().orElse(cause);
            if (inARow >= READINGS_IN_A_ROW) enter(State.RESTING, nowNanos);
        } else if (inARow >= READINGS_IN_A_ROW) {
            cause = reading.cause().orElseThrow();
            relapses = state == State.FIT && nowNanos - sinceNanos >= RESET_AFTER_NANOS ? 0 : relapses + 1;
            enter(State.SLOW, nowNanos);
        } else if (state == State.RESTING && (isNeeded || coolDownLeftNanos(nowNanos) <= 0)) {
            enter(State.FIT, nowNanos);
        }
    }

    /// Resets the state, because slow-node detection is disabled.
    void forget() {
        relapses = -1;
        enter(State.FIT, 0);
    }

    private void enter(State next, long nowNanos) {
        state = next;
        sinceNanos = nowNanos;
        forgetReadings();
    }

    private void forgetReadings() {
        inARow = 0;
        contended = 0;
    }
}
