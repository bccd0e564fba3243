// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.promotion;

import io.trijet.replication.wire.MemberMessage;

/// Decides whether to promise a member that nothing older than its term will be acknowledged any more. Pure.
public final class PromiseRule {
    private PromiseRule() {}

    /// Returns true if this member should accept the requested term, and thereby promise to reject older ones.
    /// `known` is the highest term known locally.
    ///
    /// An operator's promotion is accepted for any higher term. A restarted leader is accepted only if it has not
    /// missed a term that this member knows. A repeated request is always accepted.
    public static boolean grants(long known, MemberMessage.OpenTerm request) {
        boolean isRepeated = request.term() == known;
        if (isRepeated) return true;
        boolean isHigher = request.term() > known;
        return isHigher && (request.byOperator() || known <= request.from());
    }
}
