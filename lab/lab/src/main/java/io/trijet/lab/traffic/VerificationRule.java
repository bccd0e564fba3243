// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.traffic;

import io.trijet.api.answer.Verification;
import io.trijet.api.answer.Verification.ReplicaCounts;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Decides from the contents of all live replicas whether any acknowledged message is lost. Pure.
final class VerificationRule {
    private VerificationRule() {}

    static Verification evaluate(
            long acknowledged, List<ReplicaCounts> replicas, Optional<String> leader, boolean replicasIdentical) {
        var candidate = replicas.stream()
                .filter(replica -> leader.isPresent() && leader.get().equals(replica.node()))
                .findFirst()
                .or(() -> replicas.stream().max(Comparator.comparingLong(VerificationRule::held)));
        if (candidate.isEmpty()) throw new IllegalArgumentException("no live replica to verify against");
        var reference = candidate.get();
        boolean areClean = replicas.stream().allMatch(ReplicaCounts::isClean);
        return new Verification(
                acknowledged,
                reference.found(),
                reference.lost(),
                reference.duplicated(),
                reference.outOfOrder(),
                reference.notYetServed(),
                replicasIdentical,
                areClean && replicasIdentical,
                whatToDo(reference),
                reference.node(),
                List.copyOf(replicas));
    }

    private static long held(ReplicaCounts replica) {
        return replica.found() + replica.notYetServed();
    }

    private static String whatToDo(ReplicaCounts reference) {
        if (reference.notYetServed() == 0) return "";
        return reference.notYetServed() + " acknowledged messages are in the log of " + reference.node()
                + ", which serves them once there is a leader: promote?node=" + reference.node()
                + ", or restart the master, then verify again";
    }
}
