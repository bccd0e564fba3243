// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// Result of a promotion.
public sealed interface PromoteOutcome {
    /// The promotion succeeded, and this member is the leader of `term`. `lostBytes` and `lostMessages` are 0 if no
    /// acknowledged data was lost. They are -1 if an unknown amount may have been lost, because members that might
    /// have it are unreachable.
    record Promoted(long term, long lostBytes, long lostMessages) implements PromoteOutcome {}

    /// Nothing changed. `why` describes the obstacle and what to do.
    record Rejected(String why) implements PromoteOutcome {}
}
