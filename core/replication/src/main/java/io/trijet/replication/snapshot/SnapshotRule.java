// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.snapshot;

import io.trijet.replication.ReplicationMode;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.replication.wire.MemberMessage.State;
import io.trijet.storage.LogPoint;
import java.util.OptionalLong;

/// Decides where the log of a member continues if the lists of terms show no common point with the sender's log.
public final class SnapshotRule {
    private SnapshotRule() {}

    /// Returns true if the member's log matches the sender's exactly up to the sender's log start. The member can
    /// then truncate there, and needs no snapshot. The usual comparison of terms misses this case, because the
    /// sender has deleted all records of the last common term.
    public static boolean divergesAt(LogPoint start, State member) {
        long position = start.position();
        boolean isHeld = member.start().position() <= position
                && position < member.last().position();
        return isHeld && member.termBefore(position).equals(OptionalLong.of(start.term()));
    }

    /// Returns true if the member will accept a snapshot that resets its log to the position `start`. It always
    /// will if it has committed nothing beyond that position.
    ///
    /// Otherwise the reset discards committed records. That requires `async` mode, or that an operator accepted
    /// data loss in a term (`lossy`) after the member's last one. This is the rule of release 0.1.0, the strictest,
    /// and violating it stops the member. The two logs must also be known to differ at `start`, or the member would
    /// reject the snapshot as obsolete.
    static boolean mayBeginAt(long start, State member, ReplicationMode mode, long lossy) {
        if (member.safeEnd() <= start) return true;
        boolean mayLose = mode == ReplicationMode.ASYNC || lossy > member.last().term();
        boolean isOtherLog =
                start < member.start().position() || member.termBefore(start).isPresent();
        return mayLose && isOtherLog;
    }

    /// Returns true if a member whose log does not end at the snapshot's start may replace its log with an empty
    /// one that begins there. `senderStart` is the start of the sender's log.
    ///
    /// A sender repeats a snapshot until it is answered, even if the member's disk is replaced meanwhile. One that
    /// was meant for the former log would leave the member without the older messages.
    public static boolean mayReset(InstallSnapshot snapshot, long senderStart, long safeEnd) {
        long start = snapshot.at().position();
        long stateAt = snapshot.stateAt().position();
        return start <= senderStart ? stateAt >= start : stateAt == start && safeEnd > senderStart;
    }
}
