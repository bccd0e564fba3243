// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.snapshot;

import io.trijet.consensus.TermHistory;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.wire.MemberCodec;
import io.trijet.replication.wire.MemberMessage.InstallSnapshot;
import io.trijet.replication.wire.MemberMessage.State;
import io.trijet.storage.Log;
import io.trijet.storage.LogPoint;
import io.trijet.storage.TermStart;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Decides whether a member needs a snapshot, and where its log then continues.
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

    /// Returns true if the sender could have chosen this snapshot for `log`, which is committed up to `safeEnd`.
    ///
    /// A sender repeats a snapshot until it is answered, even if the member returns with another disk or an older
    /// copy. One that was meant for the former log would discard older messages, or stop the member.
    public static boolean fits(InstallSnapshot snapshot, State sender, Log log, long safeEnd) {
        long start = snapshot.at().position();
        long stateAt = snapshot.stateAt().position();
        if (log.lastPoint().equals(snapshot.at())) return stateAt >= log.startPosition();
        // The sender sees only the latest terms, and would repeat a snapshot that older ones make unnecessary.
        if (commonPosition(log, MemberCodec.latest(log.terms()), sender).isPresent()) return false;
        long senderStart = sender.start().position();
        if (start == senderStart) return stateAt >= start;
        return start > senderStart && stateAt == start && safeEnd > senderStart;
    }

    /// Returns the highest position that `log` shares with another member's log, as far as its `terms` show.
    public static OptionalLong commonPosition(Log log, List<TermStart> terms, State other) {
        var theirs = history(other.start().position(), other.last().position(), other.terms());
        return history(log.startPosition(), log.writtenEnd(), terms).commonWith(theirs);
    }

    private static TermHistory history(long start, long end, List<TermStart> terms) {
        var converted = new ArrayList<TermHistory.Term>(terms.size());
        for (var term : terms) converted.add(new TermHistory.Term(term.term(), term.position()));
        return new TermHistory(start, end, converted);
    }
}
