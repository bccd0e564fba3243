// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import java.time.Duration;
import java.util.OptionalLong;

/// Decides which time a node uses. Pure.
///
/// A clock is represented by its origin: the time that it shows when the node's monotonic clock is at 0. The origin
/// changes only when the wall clock is set or adjusted.
final class ClockRule {
    /// The largest wall-clock change that is treated as a time server's correction, and followed immediately.
    static final long CORRECTION_MILLIS = 500;
    /// The delay after which a wall-clock jump is accepted if there are no other clocks to compare with. A jump
    /// that persists this long means that the earlier time was wrong, or that the machine was suspended.
    static final Duration JUMP_ACCEPTED_AFTER = Duration.ofMinutes(10);
    /// How far a clock may be behind this node's stored time before it is considered wrong.
    static final long BEHIND_MILLIS = 60_000;

    /// The largest change of the agreed time that is ignored as measurement jitter.
    private static final long PRECISION_MILLIS = 100;

    private ClockRule() {}

    /// The clock readings at `nanos`, as offsets from the monotonic clock. `own` is this node's wall clock,
    /// `agreed` is the majority's time, and `certain` is a lower bound derived from stored state. `isKnown` is true
    /// if a majority has confirmed the time that this node uses.
    record Seen(long own, OptionalLong agreed, boolean isKnown, long certain, long nanos) {
        private boolean isBehind(long wall) {
            return ClockRule.isBehind(wall, certain);
        }
    }

    /// The decision on which time to use, as offsets from the monotonic clock. `used` is the chosen time, and
    /// `judged` is the wall clock when the decision was made. `jumped` is the wall clock after a jump that was
    /// first seen at `jumpedAtNanos`.
    record Choice(long used, long judged, long jumped, long jumpedAtNanos) {
        static Choice of(long used, long own, long nanos) {
            return new Choice(used, own, own, nanos);
        }

        private static Choice of(long used, Seen seen) {
            return of(used, seen.own, seen.nanos);
        }
    }

    /// Chooses the time at startup, before any other member has responded. Uses the wall clock `own`, unless it is
    /// well behind the lower bound `certain`; in that case resumes from `stored`, the time at which the node last
    /// ran. All three are offsets from the monotonic clock.
    static Choice first(long own, long stored, long certain, long nanos) {
        return Choice.of(isBehind(own, certain) ? stored : own, own, nanos);
    }

    static Choice next(Choice before, Seen seen) {
        if (seen.agreed.isPresent()) return Choice.of(agreed(before, seen), seen);
        if (isNear(seen.own, before.used)) return Choice.of(seen.own, seen);
        // The wall clock is still wrong by the same amount.
        if (isNear(seen.own, before.judged)) return Choice.of(before.used, seen);
        boolean isCorrected = !seen.isKnown && seen.isBehind(before.judged) && !seen.isBehind(seen.own);
        if (isCorrected) return Choice.of(seen.own, seen);
        if (!isNear(seen.own, before.jumped)) return new Choice(before.used, before.judged, seen.own, seen.nanos);
        if (seen.nanos - before.jumpedAtNanos < JUMP_ACCEPTED_AFTER.toNanos())
            return new Choice(before.used, before.judged, seen.own, before.jumpedAtNanos);
        return Choice.of(seen.isBehind(seen.own) ? before.used : seen.own, seen);
    }

    private static long agreed(Choice before, Seen seen) {
        long agreed = seen.agreed.orElseThrow();
        boolean isSteady = agreed != seen.own && Math.abs(agreed - before.used) <= PRECISION_MILLIS;
        return isSteady ? before.used : agreed;
    }

    private static boolean isBehind(long wall, long certain) {
        return wall < certain - BEHIND_MILLIS;
    }

    static boolean isNear(long one, long other) {
        return Math.abs(one - other) <= CORRECTION_MILLIS;
    }
}
