// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.ArrayDeque;

/// Reads that wait until a majority has confirmed that this member is still the leader (Raft's ReadIndex). Oldest
/// first.
///
/// Owned by `Leader`; bounded by `ConsensusConfig.maxReads`.
final class ReadIndexQueue {
    private record Waiting(long token, long sinceNanos) {}

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final RaftMember member;

    ReadIndexQueue(RaftMember member) {
        this.member = member;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void add(long token) {
        if (waiting.size() < member.config().maxReads()) waiting.add(new Waiting(token, member.nowNanos()));
        else member.emit(new Effect.ReadRejected(token));
    }

    /// Confirms the reads that arrived at or before `lastContactNanos`, the send time of the newest message that a
    /// majority has acknowledged.
    void confirmUpTo(long lastContactNanos) {
        while (!waiting.isEmpty() && waiting.element().sinceNanos() <= lastContactNanos)
            member.emit(new Effect.ReadConfirmed(waiting.remove().token()));
    }

    void rejectAll() {
        while (!waiting.isEmpty())
            member.emit(new Effect.ReadRejected(waiting.remove().token()));
    }
}
