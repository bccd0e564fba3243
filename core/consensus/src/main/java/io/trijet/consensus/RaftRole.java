// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.OptionalInt;

/// Role of a member in its current term. A higher term ends it.
public sealed interface RaftRole {
    /// Replicates the leader's log; `leader` is empty while no leader is known.
    record Follower(OptionalInt leader) implements RaftRole {}

    /// Requests pre-votes before it starts a new term.
    record PreCandidate() implements RaftRole {}

    record Candidate() implements RaftRole {}

    record Leader() implements RaftRole {}
}
