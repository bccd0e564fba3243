// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admission;

import io.trijet.cluster.config.AdmissionDelays;
import java.time.Duration;

/// Decides whether a node accepts clients. Pure.
///
/// A node without a majority, or whose own disk does not keep up, could only keep its clients waiting; rejected clients
/// move to another node within milliseconds. Rejection starts after a delay, so that an election or a busy machine does
/// not trigger it. Accepting again is also delayed, so that an unstable link does not cause flapping. A node that has
/// just started accepts clients, whose requests wait while it connects to the other members.
public final class AdmissionRule {
    private AdmissionRule() {}

    /// The current state: how many members are healthy, this node included; a description of the others'
    /// problems; and the reason why this node itself does not keep up, if any.
    record Facts(int members, int alive, String others, String trouble) {
        boolean hasMajority() {
            return alive > members / 2;
        }

        /// Returns the reason for rejecting clients, or an empty string if there is none.
        String objection() {
            if (!trouble.isEmpty()) return trouble;
            return hasMajority() ? "" : "no majority: " + alive + " of " + members + " nodes are alive, " + others;
        }
    }

    /// Whether the node accepts clients, which it does while `shutBecause` is empty. `hasMet` is true once a
    /// majority has been reachable. `contraryNanos` is how long the health checks have called for the opposite
    /// decision.
    record State(boolean hasMet, String shutBecause, long contraryNanos) {
        static final State AT_START = new State(false, "", 0);

        boolean areAdmitted() {
            return shutBecause.isEmpty();
        }
    }

    /// Returns the next state, given that the node has run for `awakeNanos` since the previous check.
    static State next(State before, Facts facts, long awakeNanos, AdmissionDelays delays) {
        boolean hasMet = before.hasMet || facts.hasMajority();
        var objection = facts.objection();
        if (objection.isEmpty() == before.areAdmitted()) return new State(hasMet, objection, 0);
        long contrary = before.contraryNanos + awakeNanos;
        boolean isLongEnough = contrary >= limit(before, delays).toNanos();
        return isLongEnough ? new State(hasMet, objection, 0) : new State(hasMet, before.shutBecause, contrary);
    }

    private static Duration limit(State before, AdmissionDelays delays) {
        if (!before.areAdmitted()) return delays.open();
        return before.hasMet ? delays.shut() : delays.meet();
    }
}
