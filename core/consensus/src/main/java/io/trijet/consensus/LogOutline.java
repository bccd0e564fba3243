// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.OptionalLong;

/// What a member reports about its log in a handshake.
///
/// `startTerm` and `lastTerm` are the terms of the records that end at the log's start and at its end. The log is
/// committed up to `safeEnd`.
public record LogOutline(TermHistory history, long startTerm, long lastTerm, long safeEnd) {
    /// Returns the term of the record that ends at `position`, which the log must hold. Empty if the listed terms do
    /// not reach back that far.
    public OptionalLong termBefore(long position) {
        var terms = history.terms();
        boolean isListed = terms.isEmpty() || terms.getFirst().position() <= position;
        if (isListed && position == history.start()) return OptionalLong.of(startTerm);
        return terms.stream()
                .filter(term -> term.position() < position)
                .mapToLong(TermHistory.Term::term)
                .max();
    }
}
