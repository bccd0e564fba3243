// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.wire;

import io.trijet.consensus.LogOutline;
import io.trijet.consensus.TermHistory;
import io.trijet.replication.wire.MemberMessage.State;
import io.trijet.storage.Log;
import io.trijet.storage.TermStart;
import java.util.ArrayList;
import java.util.List;

/// Converts logs and handshakes to the values that the rules in `consensus` compare.
public final class LogOutlines {
    private LogOutlines() {}

    public static LogOutline of(State state) {
        var history = history(state.start().position(), state.last().position(), state.terms());
        return new LogOutline(history, state.start().term(), state.last().term(), state.safeEnd());
    }

    /// Returns the history of the written part of `log`, with all of its terms.
    public static TermHistory history(Log log) {
        return history(log.startPosition(), log.writtenEnd(), log.terms());
    }

    /// Returns the history of `log` as other members see it: with only the terms that fit in a handshake.
    public static TermHistory reportedHistory(Log log) {
        return history(log.startPosition(), log.writtenEnd(), MemberCodec.latest(log.terms()));
    }

    private static TermHistory history(long start, long end, List<TermStart> terms) {
        var converted = new ArrayList<TermHistory.Term>(terms.size());
        for (var term : terms) converted.add(new TermHistory.Term(term.term(), term.position()));
        return new TermHistory(start, end, converted);
    }
}
