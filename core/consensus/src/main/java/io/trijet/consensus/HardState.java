// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.OptionalInt;

/// Raft's persistent state of a member: the current term and the vote in it. Saved atomically.
public record HardState(long term, OptionalInt votedFor) {
    public static final HardState EMPTY = new HardState(0, OptionalInt.empty());

    public HardState {
        if (term < 0) throw new IllegalArgumentException("term must not be negative, was " + term);
    }

    /// Returns true if this state may replace `before`: the term never decreases, and a vote is final in its term.
    public boolean canSucceed(HardState before) {
        if (term != before.term) return term > before.term;
        return before.votedFor.isEmpty() || before.votedFor.equals(votedFor);
    }

    boolean mayVoteFor(int candidate) {
        return votedFor.isEmpty() || votedFor.getAsInt() == candidate;
    }
}
