// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// Term numbers of `async` and `sync`: `round * 1024 + node number`, so that no two members ever open the same term.
public final class TermNumbers {
    public static final int MEMBERS = 1024;

    private TermNumbers() {}

    /// Returns a term higher than `known` that is reserved for the given member. A term is `round * 1024 + member
    /// number`, and the result is in the next round.
    public static long next(long known, int number) {
        assert known >= 0 : "negative term " + known;
        assert number >= 0 && number < MEMBERS : "no such member " + number;
        return (known / MEMBERS + 1) * MEMBERS + number;
    }

    /// Returns the lowest term of the round whose number is the given time in seconds.
    public static long at(long wallMillis) {
        return wallMillis / 1000 * MEMBERS;
    }

    /// Returns the member number encoded in `term`; only that member may lead in the term. The term must be
    /// positive.
    public static int opener(long term) {
        assert term > 0 : "no member can open term " + term;
        return (int) (term % MEMBERS);
    }
}
