// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.snapshot;

import io.trijet.replication.ReplicationMode;
import io.trijet.replication.wire.MemberMessage.State;
import io.trijet.storage.LogPoint;
import java.util.OptionalLong;

/// Decides where the log of a member continues if the lists of terms show no common point with the sender's log.
public final class SnapshotRule {
    private SnapshotRule() {}

    /// Returns true if the member's log diverges from the sender's exactly at the sender's log `start`, so that no
    /// snapshot is needed. Comparing term lists misses this case, because the sender has deleted all records of the
    /// last common term.
    public static boolean divergesAt(LogPoint start, State member) {
        long position = start.position();
        boolean isHeld = member.start().position() <= position
                && position < member.last().position();
        return isHeld && member.termBefore(position).equals(OptionalLong.of(start.term()));
    }

    /// Returns true if the member will agree to replace its log with one that starts at `start`.
    ///
    /// If the member has committed records beyond `start`, two conditions apply. First, losing them must be
    /// allowed, or `AppendReceiver` stops the node. This uses the check of release 0.1.0, which is the strictest:
    /// `lossy`, the last term with accepted data loss, must exceed the member's last term. Second, the member's
    /// reported terms must show that its log differs at `start`, because it rejects a snapshot whose starting point
    /// it has already committed.
    static boolean mayBeginAt(long start, State member, ReplicationMode mode, long lossy) {
        if (member.safeEnd() <= start) return true;
        boolean mayLose = mode == ReplicationMode.ASYNC || lossy > member.last().term();
        boolean isOtherLog =
                start < member.start().position() || member.termBefore(start).isPresent();
        return mayLose && isOtherLog;
    }
}
