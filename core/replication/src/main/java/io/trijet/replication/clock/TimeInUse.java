// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import java.util.List;
import java.util.OptionalLong;

/// The time that a node uses, expressed relative to its monotonic clock, together with the node's uptime history.
///
/// `before` is the history until `sinceNanos`: the start of this process, or when the time last jumped forward or
/// was verified. `trustedOrigin` is present if the time was verified when that history ended; it is the clock offset
/// that the node used next. The downtime in `before` then needs no verification. It is still excluded from the age of
/// data, because the timestamps that precede it were never verified.
record TimeInUse(ClockRule.Choice choice, ObservedTime before, long sinceNanos, OptionalLong trustedOrigin) {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /// The largest step forward that gets no gap of its own. Regular corrections would fill the list of gaps.
    private static final long MAX_STEP_MILLIS = 60_000;
    /// How long after its last verification a time is still assumed to be right when the agreed time jumps forward.
    /// It covers the few comparisons that members need to notice a common jump.
    private static final long VERIFIED_NANOS = 10_000_000_000L;

    static long originOf(long millis, long nanos) {
        return millis - nanos / NANOS_PER_MILLI;
    }

    /// Returns the clock state at startup. `before` is the saved history of the node's uptime and downtime.
    /// `wasKnown` is true if the previous process had verified its time, for example against the other members'
    /// clocks.
    static TimeInUse begin(ObservedTime before, boolean wasKnown, long ownOrigin, long nanos) {
        long stored = originOf(before.untilMillis(), nanos);
        var choice = ClockRule.first(ownOrigin, stored, wasKnown ? stored : stored - before.gapMillis(), nanos);
        return new TimeInUse(choice, before, nanos, wasKnown ? OptionalLong.of(choice.used()) : OptionalLong.empty());
    }

    long millisAt(long nanos) {
        return choice.used() + nanos / NANOS_PER_MILLI;
    }

    /// Returns the history of this node's uptime and downtime up to `nanos`. Retention uses it to exclude downtime
    /// from the age of messages.
    ObservedTime observedAt(long nanos) {
        return before.resumedAt(millisAt(sinceNanos)).until(millisAt(nanos));
    }

    /// Returns this node's uptime history up to `nanos`, with only the downtime that may really be a clock error.
    /// That is the downtime since other members or an operator last verified the clock.
    ObservedTime unconfirmedAt(long nanos) {
        var open = trustedOrigin.isPresent() ? ObservedTime.whole(before.untilMillis()) : before;
        return open.resumedAt(millisAt(sinceNanos)).until(millisAt(nanos));
    }

    /// Returns a lower bound for the real time at `nanos`, as an offset from the monotonic clock.
    long certainOrigin(long nanos) {
        return originOf(unconfirmedAt(nanos).certainMillis(), nanos);
    }

    /// Returns the clock state that uses `next` from `nanos` on. A jump forward counts as downtime at that moment:
    /// an earlier gap would not be subtracted from the age of what was stored since.
    TimeInUse with(ClockRule.Choice next, long nanos) {
        if (next.used() - choice.used() > MAX_STEP_MILLIS)
            return new TimeInUse(next, observedAt(nanos), nanos, OptionalLong.empty());
        return new TimeInUse(next, before, sinceNanos, trustedOrigin);
    }

    /// Returns the clock state after the members have agreed on the current time, `next`. `isKnown` is true if this
    /// node's time was already verified.
    ///
    /// The agreement shows that the node's last downtime was real, so it now counts toward the age of messages. The
    /// exception is a node whose clock may have been behind: its messages would look too old, and be deleted early.
    /// That includes a verified time that fell behind while the machine was suspended.
    TimeInUse agreed(ClockRule.Choice next, boolean isKnown, long nanos) {
        boolean isStale = nanos - sinceNanos > VERIFIED_NANOS && next.used() - choice.used() > MAX_STEP_MILLIS;
        boolean wasRight = (isKnown && !isStale)
                || (trustedOrigin.isPresent()
                        && next.used() - trustedOrigin.getAsLong() <= ClockAgreement.TOLERANCE_MILLIS);
        return known(next, (wasRight ? before : with(next, nanos).observedAt(nanos)).gaps(), nanos);
    }

    /// Returns the clock state for a time that is known to be correct. `lasting` lists the periods of downtime that
    /// retention must still exclude from the age of messages.
    static TimeInUse known(ClockRule.Choice choice, List<ObservedTime.Gap> lasting, long nanos) {
        long millis = choice.used() + nanos / NANOS_PER_MILLI;
        var observed = new ObservedTime(millis, lasting).resumedAt(millis);
        return new TimeInUse(choice, observed, nanos, OptionalLong.of(choice.used()));
    }
}
