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

    /// Shedding ends after this time without a pause, or with nothing but late sends whose stamps are doubtful.
    static final long PATIENCE_NANOS = 3_000_000_000L;

    /// It ends after this time without a send that is in time, whatever the stamps are: clocks also drift.
    static final long MAX_ALL_LATE_NANOS = 30_000_000_000L;

    /// Stamps of a client's threads may be out of order by this much. A clock advances by more during the patience.
    static final long SLACK_MILLIS = 500;

    /// How many sends within `UNREAD_NANOS` of a shed one are shed too. Their wait is about the same.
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
    // The last send that was in time, and whether a stamp has since been older.
    private long inTimeNanos;
    private long inTimeBornMillis;
    private boolean hasGoneBack;
    private boolean isShedding;
    private long lateNanos;
    // The node's clock minus the stamp of the send that waited least, and that stamp.
    private long leastLagMillis;
    private long leastLagBornMillis;

    private long waitedMillis;
    private int unreadSends;

    /// Null until the first one-way send.
    private @Nullable OneWayBacklog oneWay;

    /// The node stopped reading although a request was there.
    public void paused(long nowNanos) {
        if (state == State.NONE || nowNanos - pausedNanos > PATIENCE_NANOS) {
            state = State.GROWING;
            beganNanos = nowNanos;
            leastLagMillis = UNKNOWN;
            isShedding = false;
        }
        pausedNanos = nowNanos;
        hasPaused = true;
    }

    /// The node has read all that has arrived. That does not end a standing backlog, which is mostly in the client.
    public void drained() {
        if (state == State.GROWING) state = State.NONE;
    }

    public boolean exists() {
        return state != State.NONE;
    }

    /// Takes the stamp of the next send, and returns whether to shed it for having waited beyond `maxWaitNanos`.
    /// Late sends are first served for `graceNanos`, because a burst ends by itself (as in CoDel, RFC 8289).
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
        // Stamps that stand still or go back do not come from a clock.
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

    /// Whether to shed the next send without reading its stamp, for a protocol in which that is expensive.
    public boolean shedsUnread(long nowNanos) {
        if (unreadSends == 0 || nowNanos - lateNanos > UNREAD_NANOS) return false;
        unreadSends--;
        return true;
    }

    /// How long the send that `isLate` saw last has waited; 0 unless sends are being shed.
    public long waitedNanos() {
        return isShedding && state == State.STANDING ? waitedMillis * 1_000_000 : 0;
    }

    /// Takes the next one-way send of a client that cannot be slowed, and returns whether to drop it.
    boolean isExcess(int opaque, long bornMillis, long nowNanos) {
        if (oneWay == null) oneWay = new OneWayBacklog();
        return oneWay.isExcess(opaque, bornMillis, nowNanos, hasPaused && nowNanos - pausedNanos <= PATIENCE_NANOS);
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

    /// The next backlog is measured from the delay at its start, so ending too early would hide that delay.
    private boolean isOver(long bornMillis, long nowNanos) {
        boolean isDoubtful = hasGoneBack || bornMillis < inTimeBornMillis + SLACK_MILLIS;
        return nowNanos - pausedNanos > PATIENCE_NANOS
                || nowNanos - inTimeNanos > (isDoubtful ? PATIENCE_NANOS : MAX_ALL_LATE_NANOS);
    }
}
