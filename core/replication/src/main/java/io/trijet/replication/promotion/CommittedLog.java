// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.promotion;

import io.trijet.consensus.TermHistory;
import io.trijet.replication.wire.MemberMessage;
import io.trijet.storage.Log;
import io.trijet.storage.TermStart;
import java.util.List;
import java.util.OptionalLong;

/// The terms of a member's log, and the position up to which consumers may have read it.
record CommittedLog(TermHistory history, long safeEnd) {
    static CommittedLog of(Log log, long safeEnd) {
        return new CommittedLog(historyOf(log.startPosition(), log.end(), log.terms()), safeEnd);
    }

    static CommittedLog of(MemberMessage.State state) {
        var history = historyOf(state.start().position(), state.last().position(), state.terms());
        return new CommittedLog(history, state.safeEnd());
    }

    private static TermHistory historyOf(long start, long end, List<TermStart> terms) {
        var converted = terms.stream().map(term -> new TermHistory.Term(term.term(), term.position()));
        return new TermHistory(start, end, converted.toList());
    }

    /// Returns the position from which `chosen` lacks committed records of this log. Records that retention has
    /// deleted from either log are not compared.
    OptionalLong firstMissingIn(Log chosen) {
        long shared = history.commonWith(of(chosen, 0).history).orElse(chosen.startPosition());
        return safeEnd > Math.max(shared, history.start()) ? OptionalLong.of(shared) : OptionalLong.empty();
    }
}
