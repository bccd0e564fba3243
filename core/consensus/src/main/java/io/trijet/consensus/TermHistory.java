// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.List;
import java.util.OptionalLong;

/// The start position of each term in a log, with the log's start and end: enough to find in one step where two logs
/// diverge (Aeron's recording log, Kafka's leader epochs). An old history may lack its earliest terms.
///
/// The records of a term were written by one leader, once and sequentially. Two logs that both hold records of a term
/// are therefore identical up to the lower of their end positions for that term.
public record TermHistory(long start, long end, List<Term> terms) {
    /// The position of the first record written in a term.
    public record Term(long term, long position) {}

    public TermHistory {
        terms = List.copyOf(terms);
    }

    /// Returns the highest position up to which both logs are equal and that both still hold; empty if there is
    /// none, so that the follower needs a snapshot.
    public OptionalLong commonWith(TermHistory other) {
        long common = endOfCommonTerm(other);
        if (common < 0 && start == 0 && other.start == 0) common = 0;
        boolean isHeld = common >= start && common >= other.start;
        return isHeld ? OptionalLong.of(common) : OptionalLong.empty();
    }

    private long endOfCommonTerm(TermHistory other) {
        int ours = terms.size() - 1;
        int theirs = other.terms.size() - 1;
        while (ours >= 0 && theirs >= 0) {
            long ourTerm = terms.get(ours).term();
            long theirTerm = other.terms.get(theirs).term();
            if (ourTerm == theirTerm) return Math.min(endOfTerm(ours), other.endOfTerm(theirs));
            if (ourTerm > theirTerm) ours--;
            else theirs--;
        }
        return -1;
    }

    private long endOfTerm(int index) {
        return index + 1 < terms.size() ? terms.get(index + 1).position() : end;
    }
}
