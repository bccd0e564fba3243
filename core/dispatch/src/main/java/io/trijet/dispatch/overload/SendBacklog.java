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

    /// The timeout for a connection's backlog of unread sends. The backlog is considered over once the node has
    /// kept up with the client for this long. It is also reset after this time if every send appears late and the
    /// client's clock seems to have stopped or gone back.
    static final long TIMEOUT_NANOS = 3_000_000_000L;

    /// How long every send may appear late before the delay estimate is reset. A delay that persists for this long
    /// may be caused by clock drift rather than by queueing.
    static final long MAX_ALL_LATE_NANOS = 30_000_000_000L;

    /// The tolerated jitter in a client's send timestamps, which come from several threads. Timestamps are
    /// distrusted if they go back by more than this, or advance by less than this within `TIMEOUT_NANOS`.
    static final long SLACK_MILLIS = 500;

    /// The number of sends that are rejected without being parsed after one send is rejected for waiting too long.
    /// They were queued right behind it, so they are assumed to be late too. This applies only for `UNREAD_NANOS`.
    static final int UNREAD_SENDS = 63;

    static final long UNREAD_NANOS = 50_000_000L;

    private static final long UNKNOWN = Long.MAX_VALUE;

    /// A connection that tracks how far the node has fallen behind in reading its sends.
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

    /// Called when the node has read all available input from the connection. This ends a backlog that is less than
    /// a second old. An older one continues, because most of its sends are still queued in the client.
    public void drained() {
        if (state == State.GROWING) state = State.NONE;
    }

    public boolean exists() {
        return state != State.NONE;
    }

    /// Records a send's born timestamp, and returns whether to reject the send because it has waited longer than
    /// `maxWaitNanos`. Rejections start only after sends have been late for `graceNanos`, so that a short burst is
    /// served (as in CoDel, RFC 8289).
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

    /// Returns whether to stop tracking the backlog, because the node has caught up or the client's timestamps seem
    /// unreliable. The conditions are conservative, because stopping resets the measured delay to zero.
    private boolean isOver(long bornMillis, long nowNanos) {
        boolean isDoubtful = hasGoneBack || bornMillis < inTimeBornMillis + SLACK_MILLIS;
        return nowNanos - pausedNanos > TIMEOUT_NANOS
                || nowNanos - inTimeNanos > (isDoubtful ? TIMEOUT_NANOS : MAX_ALL_LATE_NANOS);
    }
}
