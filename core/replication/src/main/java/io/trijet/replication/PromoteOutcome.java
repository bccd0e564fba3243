// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// Result of a promotion.
public sealed interface PromoteOutcome {
    /// This member is the leader of `term`. `lostBytes` and `lostMessages` measure the data that a former leader
    /// may have acknowledged and no reachable member has: 0 if no loss is possible, or -1 if the amount is unknown
    /// because the former leader is unreachable.
    record Promoted(long term, long lostBytes, long lostMessages) implements PromoteOutcome {}

    /// Nothing changed. `why` describes the obstacle and what to do.
    record Rejected(String why) implements PromoteOutcome {}
}
