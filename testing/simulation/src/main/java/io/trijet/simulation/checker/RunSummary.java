// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// The statistics of a run, independent of its guarantees, so that no loss is hidden.
///
/// `lost` counts acknowledged messages that no replica has although retention did not delete them, `moved` those at a
/// different offset than in their acknowledgement, and `changedReads` messages that a consumer saw and that are gone at
/// the end. `landed` counts stored sends that got no response.
public record RunSummary(
        long sent,
        long acknowledged,
        long stored,
        long failed,
        long unknown,
        long lost,
        long moved,
        long duplicated,
        long landed,
        long changedReads,
        long longestSilenceNanos) {

    public static RunSummary of(RunEvidence evidence) {
        var stored = new ReplicaMessages(evidence.anyReplica());
        var history = evidence.history();
        Map<String, SendOutcome> best = new LinkedHashMap<>();
        history.sends().forEach(send -> best.merge(send.id(), send.outcome(), RunSummary::better));
        Set<String> lost = new HashSet<>();
        Set<String> moved = new HashSet<>();
        var any = evidence.anyReplica();
        history.acknowledged().forEach(send -> {
            var there = stored.at(send.queue(), send.queueOffset());
            if (there.isEmpty() && any.isDeleted(send.queue(), send.position())) return;
            if (stored.copies(send.id()) == 0) lost.add(send.id());
            else if (there.isEmpty() || !there.get().id().equals(send.id())) moved.add(send.id());
        });
        return new RunSummary(
                best.size(),
                count(best, SendOutcome.OK),
                count(best, SendOutcome.STORED),
                count(best, SendOutcome.FAIL),
                count(best, SendOutcome.UNKNOWN),
                lost.size(),
                moved.size(),
                best.keySet().stream().filter(id -> stored.copies(id) > 1).count(),
                best.entrySet().stream()
                        .filter(each -> each.getValue() == SendOutcome.UNKNOWN && stored.copies(each.getKey()) > 0)
                        .count(),
                changedReads(history, any, stored),
                longestSilence(history));
    }

    private static SendOutcome better(SendOutcome one, SendOutcome other) {
        if (one == SendOutcome.OK || other == SendOutcome.OK) return SendOutcome.OK;
        if (one == SendOutcome.STORED || other == SendOutcome.STORED) return SendOutcome.STORED;
        return one == SendOutcome.UNKNOWN ? one : other;
    }

    private static long count(Map<String, SendOutcome> best, SendOutcome outcome) {
        return best.values().stream().filter(outcome::equals).count();
    }

    private static long changedReads(ClientHistory history, ReplicaContents any, ReplicaMessages stored) {
        return history.pulls()
                .flatMap(pull -> pull.messages().stream()
                        .filter(seen -> !any.isDeleted(pull.queue(), seen.position()))
                        .filter(seen -> stored.at(pull.queue(), seen.queueOffset())
                                .filter(seen::equals)
                                .isEmpty()))
                .count();
    }

    /// Returns the longest time between two consecutive acknowledgements.
    private static long longestSilence(ClientHistory history) {
        var ends = history.acknowledged()
                .map(send -> send.span().endedNanos())
                .sorted(Comparator.naturalOrder())
                .toList();
        long longest = 0;
        for (int i = 1; i < ends.size(); i++) longest = Math.max(longest, ends.get(i) - ends.get(i - 1));
        return longest;
    }
}
