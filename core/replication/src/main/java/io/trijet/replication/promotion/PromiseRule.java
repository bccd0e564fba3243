// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.promotion;

import io.trijet.replication.wire.MemberMessage;

/// Decides whether to promise a member that nothing older than its term will be acknowledged any more. Pure.
public final class PromiseRule {
    private PromiseRule() {}

    /// Returns true if the requested term should be promised. `known` is the highest term known locally. A
    /// restarted leader gets the promise only from members that know no higher term than it did (`from`); an
    /// operator's promotion gets it for any higher term.
    public static boolean grants(long known, MemberMessage.OpenTerm ask) {
        boolean isRepeated = ask.term() == known;
        if (isRepeated) return true;
        boolean isHigher = ask.term() > known;
        return isHigher && (ask.byOperator() || known <= ask.from());
    }
}
