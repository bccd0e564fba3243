// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import java.util.List;
import java.util.OptionalLong;

/// The time that a node uses, expressed relative to its monotonic clock, and how much of it the node has observed.
///
/// `before` is the time observed until `sinceNanos`, which is the start of this process or the last moment at which the
/// time was fully known. `trustedOrigin` is present if `before` ends at a known time, and is the origin of the time
/// that followed. The gaps of `before` then need no confirmation; they are retained because they follow timestamps that
/// were never confirmed.
record TimeInUse(ClockRule.Choice choice, ObservedTime before, long sinceNanos, OptionalLong trustedOrigin) {
    private static final long NANOS_PER_MILLI = 1_000_000;

    static long originOf(long millis, long nanos) {
        return millis - nanos / NANOS_PER_MILLI;
    }

    /// Returns the clock state at startup. `before` is the saved timeline of earlier runs, and `wasKnown` is true
    /// if the node's time was confirmed when that timeline ended.
    static TimeInUse begin(ObservedTime before, boolean wasKnown, long ownOrigin, long nanos) {
        long stored = originOf(before.untilMillis(), nanos);
        var choice = ClockRule.first(ownOrigin, stored, wasKnown ? stored : stored - before.gapMillis(), nanos);
        return new TimeInUse(choice, before, nanos, wasKnown ? OptionalLong.of(choice.used()) : OptionalLong.empty());
    }

    long millisAt(long nanos) {
        return choice.used() + nanos / NANOS_PER_MILLI;
    }

    /// Returns this node's timeline up to `nanos`, with all recorded downtime gaps. Used to compute the age of
    /// data.
    ObservedTime observedAt(long nanos) {
        return before.resumedAt(millisAt(sinceNanos)).until(millisAt(nanos));
    }

    /// Returns this node's timeline up to `nanos`, with only the downtime gaps since its clock was last confirmed.
    ObservedTime unconfirmedAt(long nanos) {
        var open = trustedOrigin.isPresent() ? ObservedTime.whole(before.untilMillis()) : before;
        return open.resumedAt(millisAt(sinceNanos)).until(millisAt(nanos));
    }

    /// Returns a lower bound for the real time at `nanos`, as an offset from the monotonic clock.
    long certainOrigin(long nanos) {
        return originOf(unconfirmedAt(nanos).certainMillis(), nanos);
    }

    TimeInUse with(ClockRule.Choice next) {
        return new TimeInUse(next, before, sinceNanos, trustedOrigin);
    }

    /// Returns the state after the members have agreed on the time `next`. Downtime that began while the clock was
    /// confirmed now counts as elapsed time. It remains excluded from the age of data if earlier timestamps came
    /// from a clock that may have been behind. `isKnown` is true if this node's time was already confirmed.
    TimeInUse agreed(ClockRule.Choice next, boolean isKnown, long nanos) {
        boolean wasRight = isKnown
                || (trustedOrigin.isPresent()
                        && next.used() - trustedOrigin.getAsLong() <= ClockAgreement.TOLERANCE_MILLIS);
        return known(next, (wasRight ? before : with(next).observedAt(nanos)).gaps(), nanos);
    }

    /// Returns a state in which `choice` is the confirmed time. All earlier time counts toward the age of data,
    /// except for the downtime gaps in `lasting`.
    static TimeInUse known(ClockRule.Choice choice, List<ObservedTime.Gap> lasting, long nanos) {
        long millis = choice.used() + nanos / NANOS_PER_MILLI;
        var observed = new ObservedTime(millis, lasting).resumedAt(millis);
        return new TimeInUse(choice, observed, nanos, OptionalLong.of(choice.used()));
    }
}
