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
    /// How far the wall clock may be behind the last time that this node saved to disk before the clock is
    /// considered wrong.
    static final long BEHIND_MILLIS = 60_000;

    /// The largest change of the agreed time that is ignored as measurement jitter.
    private static final long PRECISION_MILLIS = 100;

    private ClockRule() {}

    /// The inputs for deciding which time this node uses. `own` is its wall clock, `agreed` is the time that most
    /// members' clocks show, and `certain` is a lower bound based on when the node last ran. All three are offsets
    /// from the monotonic clock, which reads `nanos`. `isKnown` is true if the node's time has already been
    /// verified. `isContradicted` is true if a connected member's clock disagrees with `own`.
    record Seen(long own, OptionalLong agreed, boolean isKnown, boolean isContradicted, long certain, long nanos) {
        private boolean isBehind(long wall) {
            return ClockRule.isBehind(wall, certain);
        }
    }

    /// The time that this node has decided to use, which differs from its wall clock if that seems wrong. Times are
    /// offsets from the monotonic clock.
    ///
    /// - `used`: the chosen time.
    /// - `judged`: the wall clock when the decision was made, for detecting later jumps.
    /// - `jumped`: the wall clock after its latest jump, which is accepted only if it persists.
    /// - `jumpedAtNanos`: when that jump was first seen.
    record Choice(long used, long judged, long jumped, long jumpedAtNanos) {
        static Choice of(long used, long own, long nanos) {
            return new Choice(used, own, own, nanos);
        }

        private static Choice of(long used, Seen seen) {
            return of(used, seen.own, seen.nanos);
        }
    }

    /// Chooses the time to use at startup, before any other member has responded. This is normally the wall clock.
    /// If that is implausibly early, the node instead continues from the time at which it last ran. Times are
    /// offsets from the monotonic clock.
    ///
    /// - `own`: the wall clock.
    /// - `stored`: the time at which the node last ran.
    /// - `certain`: a lower bound for the real time.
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
        // A verified time alone does not refute the jump: the monotonic clock stops during a suspension.
        boolean isRefuted = seen.isKnown && seen.isContradicted;
        return Choice.of(isRefuted || seen.isBehind(seen.own) ? before.used : seen.own, seen);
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
