// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admission;

import io.trijet.cluster.config.AdmissionDelays;
import java.time.Duration;
import java.util.Optional;

/// Decides whether a node accepts clients. Pure.
///
/// A node without a majority, or whose own disk does not keep up, could only keep its clients waiting; rejected clients
/// move to another node within milliseconds. Rejection starts after a delay, so that an election or a busy machine does
/// not trigger it. Accepting again is also delayed, so that an unstable link does not cause flapping. A node that has
/// just started accepts clients, whose requests wait while it connects to the other members.
public final class AdmissionRule {
    private AdmissionRule() {}

    /// The inputs for deciding whether to accept clients. `alive` counts the healthy members, including this node,
    /// and `others` describes the unhealthy ones. `localProblem` describes this node's own problem, or is empty.
    record Facts(int members, int alive, String others, String localProblem) {
        boolean hasMajority() {
            return alive > members / 2;
        }

        Optional<AdmissionRejection> rejection() {
            if (!localProblem.isEmpty()) return Optional.of(new AdmissionRejection.LocalProblem(localProblem));
            if (hasMajority()) return Optional.empty();
            return Optional.of(new AdmissionRejection.NoMajority(alive, members, others));
        }
    }

    /// The current decision: clients are accepted while `rejection` is empty. `hasSeenMajority` is true once
    /// a majority has been reachable. The decision flips only after a delay; `contraryNanos` is how long a flip has
    /// been pending.
    record State(boolean hasSeenMajority, Optional<AdmissionRejection> rejection, long contraryNanos) {
        static final State AT_START = new State(false, Optional.empty(), 0);

        boolean areAdmitted() {
            return rejection.isEmpty();
        }
    }

    /// Returns the next state, given that the node has run for `awakeNanos` since the previous check.
    static State next(State before, Facts facts, long awakeNanos, AdmissionDelays delays) {
        boolean hasSeenMajority = before.hasSeenMajority || facts.hasMajority();
        var reason = facts.rejection();
        if (reason.isEmpty() == before.areAdmitted()) return new State(hasSeenMajority, reason, 0);
        long contrary = before.contraryNanos + awakeNanos;
        boolean isLongEnough = contrary >= limit(before, delays).toNanos();
        return isLongEnough
                ? new State(hasSeenMajority, reason, 0)
                : new State(hasSeenMajority, before.rejection, contrary);
    }

    private static Duration limit(State before, AdmissionDelays delays) {
        if (!before.areAdmitted()) return delays.open();
        return before.hasSeenMajority ? delays.shut() : delays.meet();
    }
}
