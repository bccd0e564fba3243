// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.overload;

import org.jspecify.annotations.Nullable;

/// Estimates how long the sends of one connection have waited in sockets and in the client before the node read them.
///
/// Clients stamp each send with their own clock. The estimate is how far these stamps have fallen behind the node's
/// clock since the backlog began, so the clocks need not agree. A client may also set any stamp, so the estimate counts
/// only once the node has been behind that connection for a second without a break. Owned by the connection's loop.
public final class SendBacklog {
    static final long STANDING_NANOS = 1_000_000_000L;

    /// The time after which a backlog is considered over if the node has not paused reading. Also applies if every
    /// send has seemed late for this long and the client's timestamps are implausible.
    static final long TIMEOUT_NANOS = 3_000_000_000L;

    /// The time after which the backlog estimate is reset if every send has seemed late, even with plausible
    /// timestamps, because clock drift may be the cause.
    static final long MAX_ALL_LATE_NANOS = 30_000_000_000L;

    /// The tolerance for out-of-order timestamps from a client's threads. A real clock advances by more than this
    /// during `TIMEOUT_NANOS`.
    static final long SLACK_MILLIS = 500;

    /// The number of further sends that are rejected without parsing, within `UNREAD_NANOS` after one is rejected
    /// as late. They have waited about as long.
    static final int UNREAD_SENDS = 63;

    static final long UNREAD_NANOS = 50_000_000L;

    private static final long UNKNOWN = Long.MAX_VALUE;

    /// A connection whose transport reports its backlog.
    public interface Source {
        SendBacklog backlog();
    }

    private enum State {
        NONE,
        GROWING,
        STANDING
    }

    private State state = State.NONE;
    private long beganNanos;
    private long pausedNanos;
    private boolean hasPaused;
    // The time at which the last send that was not late was read. `hasGoneBack` is set if a later send's timestamp
    // is older than that send's.
    private long inTimeNanos;
    private long inTimeBornMillis;
    private boolean hasGoneBack;
    private boolean isShedding;
    private long lateNanos;
    // The smallest observed difference between the node's clock and a send's born timestamp. `leastLagBornMillis`
    // is that timestamp.
    private long leastLagMillis;
    private long leastLagBornMillis;

    private long waitedMillis;
    private int unreadSends;

    /// The backlog estimate for one-way sends; null until the first one-way send.
    private @Nullable OneWayBacklog oneWay;

    /// Called when the node pauses reading although a request is available.
    public void paused(long nowNanos) {
        if (state == State.NONE || nowNanos - pausedNanos > TIMEOUT_NANOS) {
            state = State.GROWING;
            beganNanos = nowNanos;
            leastLagMillis = UNKNOWN;
            isShedding = false;
        }
        pausedNanos = nowNanos;
        hasPaused = true;
    }

    /// Called when the node has read all available input. Ends a new backlog, but not a persistent one, most of
    /// which is queued in the client.
    public void drained() {
        if (state == State.GROWING) state = State.NONE;
    }

    public boolean exists() {
        return state != State.NONE;
    }

    /// Records a send's born timestamp, and returns whether to shed it for having waited longer than
    /// `maxWaitNanos`. Late sends are first served for `graceNanos`, because a burst ends by itself (as in CoDel,
    /// RFC 8289).
    public boolean isLate(long bornMillis, long nowNanos, long maxWaitNanos, long graceNanos) {
        long lagMillis = nowNanos / 1_000_000 - bornMillis;
        if (lagMillis < leastLagMillis) {
            leastLagMillis = lagMillis;
            leastLagBornMillis = bornMillis;
        }
        if (state == State.GROWING && nowNanos - beganNanos >= STANDING_NANOS) {
            state = State.STANDING;
            noteInTime(bornMillis, nowNanos);
        }
        if (state != State.STANDING) return false;
        // Timestamps that do not advance cannot come from a clock.
        waitedMillis = bornMillis > leastLagBornMillis ? lagMillis - leastLagMillis : 0;
        boolean isLate = waitedMillis > maxWaitNanos / 1_000_000;
        if (isLate) hasGoneBack |= bornMillis < inTimeBornMillis - SLACK_MILLIS;
        else noteInTime(bornMillis, nowNanos);
        updateShedding(isLate, nowNanos, graceNanos);
        if (isOver(bornMillis, nowNanos)) state = State.NONE;
        boolean sheds = isLate && isShedding && state == State.STANDING;
        unreadSends = sheds ? UNREAD_SENDS : 0;
        return sheds;
    }

    /// Returns whether to shed the next send without parsing its timestamp, for protocols in which parsing is
    /// expensive.
    public boolean shedsUnread(long nowNanos) {
        if (unreadSends == 0 || nowNanos - lateNanos > UNREAD_NANOS) return false;
        unreadSends--;
        return true;
    }

    /// Returns how long the send last passed to `isLate` has waited, or 0 unless sends are being shed.
    public long waitedNanos() {
        return isShedding && state == State.STANDING ? waitedMillis * 1_000_000 : 0;
    }

    /// Records a one-way send of a client that ignores backpressure, and returns whether to drop it.
    boolean isExcess(int opaque, long bornMillis, long nowNanos) {
        if (oneWay == null) oneWay = new OneWayBacklog();
        return oneWay.isExcess(opaque, bornMillis, nowNanos, hasPaused && nowNanos - pausedNanos <= TIMEOUT_NANOS);
    }

    private void updateShedding(boolean isLate, long nowNanos, long graceNanos) {
        if (isLate) lateNanos = nowNanos;
        if (isShedding) {
            isShedding = nowNanos - lateNanos < STANDING_NANOS;
        } else if (nowNanos - inTimeNanos > graceNanos) {
            isShedding = true;
            inTimeNanos = nowNanos;
        }
    }

    private void noteInTime(long bornMillis, long nowNanos) {
        inTimeNanos = nowNanos;
        inTimeBornMillis = bornMillis;
        hasGoneBack = false;
    }

    /// Returns whether the backlog has ended. Delays are measured from the start of a backlog, so ending one too
    /// early would hide the delay accumulated so far.
    private boolean isOver(long bornMillis, long nowNanos) {
        boolean isDoubtful = hasGoneBack || bornMillis < inTimeBornMillis + SLACK_MILLIS;
        return nowNanos - pausedNanos > TIMEOUT_NANOS
                || nowNanos - inTimeNanos > (isDoubtful ? TIMEOUT_NANOS : MAX_ALL_LATE_NANOS);
    }
}
