// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.snapshot;

import io.trijet.replication.ReplicationMode;
import io.trijet.replication.wire.MemberMessage.State;
import io.trijet.storage.LogPoint;
import java.util.OptionalLong;

/// Decides where the log of a member continues if the lists of terms show no common point with the sender's log.
public final class SnapshotRule {
    private SnapshotRule() {}

    /// Returns true if the logs diverge exactly at the sender's `start`, so that no snapshot is needed. The sender
    /// then no longer lists their last common term.
    public static boolean divergesAt(LogPoint start, State member) {
        long position = start.position();
        boolean isHeld = member.start().position() <= position
                && position < member.last().position();
        return isHeld && member.termBefore(position).equals(OptionalLong.of(start.term()));
    }

    /// Returns true if the member will discard its log for one that starts at `start`.
    ///
    /// `AppendReceiver` stops the node rather than lose committed data that it must keep. Release 0.1.0 compares
    /// `lossy` with its last term for that, which is at least as strict as later releases. The receiver also keeps
    /// rejecting a point that its own log has below its safe end. Only the listed terms can rule that out.
    static boolean mayBeginAt(long start, State member, ReplicationMode mode, long lossy) {
        if (member.safeEnd() <= start) return true;
        boolean mayLose = mode == ReplicationMode.ASYNC || lossy > member.last().term();
        boolean isOtherLog =
                start < member.start().position() || member.termBefore(start).isPresent();
        return mayLose && isOtherLog;
    }
}
