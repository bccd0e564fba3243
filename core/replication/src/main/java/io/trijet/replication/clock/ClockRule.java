// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import java.time.Duration;
import java.util.OptionalLong;

/// Decides which time a node uses. Pure.
///
/// A clock is represented by its origin: the time that it shows when the node's monotonic clock is at 0. The origin
/// changes only when the wall clock is set or adjusted.
final class ClockRule {
    /// A wall clock that differs by no more was corrected by a time server, and is followed.
    static final long CORRECTION_MILLIS = 500;
    /// With nobody to compare with, a jump of the wall clock is believed after this time: the time before was wrong, or
    /// the machine was suspended.
    static final Duration BELIEVED_AFTER = Duration.ofMinutes(10);
    /// A clock is not called wrong for being so little behind what this node has stored.
    static final long BEHIND_MILLIS = 60_000;

    /// The members' time is steadier than each comparison with it.
    private static final long PRECISION_MILLIS = 100;

    private ClockRule() {}

    /// Times known at `nanos`, as origins: the own wall clock's, the one that a majority of members agree on, and one
    /// that has certainly come, by what this node has stored. `isKnown`: the time in use is from a majority.
    record Seen(long own, OptionalLong agreed, boolean isKnown, long certain, long nanos) {
        private boolean isBehind(long wall) {
            return ClockRule.isBehind(wall, certain);
        }
    }

    /// Chosen time. `used` is the origin of the time that the node goes by. `judged` is what the own wall clock was
    /// when that was decided; another value, `jumped`, was first seen at `jumpedAtNanos`.
    record Choice(long used, long judged, long jumped, long jumpedAtNanos) {
        static Choice of(long used, long own, long nanos) {
            return new Choice(used, own, own, nanos);
        }

        private static Choice of(long used, Seen seen) {
            return of(used, seen.own, seen.nanos);
        }
    }

    /// At startup, before any other member has responded. `stored` continues from the time when the data was last
    /// in use.
    static Choice first(long own, long stored, long certain, long nanos) {
        return Choice.of(isBehind(own, certain) ? stored : own, own, nanos);
    }

    static Choice next(Choice before, Seen seen) {
        if (seen.agreed.isPresent()) return Choice.of(agreed(before, seen), seen);
        if (isNear(seen.own, before.used)) return Choice.of(seen.own, seen);
        // It is the same wrong clock as before.
        if (isNear(seen.own, before.judged)) return Choice.of(before.used, seen);
        boolean isPutRight = !seen.isKnown && seen.isBehind(before.judged) && !seen.isBehind(seen.own);
        if (isPutRight) return Choice.of(seen.own, seen);
        if (!isNear(seen.own, before.jumped)) return new Choice(before.used, before.judged, seen.own, seen.nanos);
        if (seen.nanos - before.jumpedAtNanos < BELIEVED_AFTER.toNanos())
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
