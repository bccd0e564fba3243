// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.trijet.harness.cluster.DeduplicationCounts;
import io.trijet.harness.promise.PromiseVerdict;
import io.trijet.harness.promise.VerdictText;
import java.util.List;
import java.util.Optional;

/// The result of a day. Its JSON is the output of `trijet chaos --day -o json`. `unfinished` says why the day ended
/// early, and is empty if it did not. `upgrade` is present if the nodes started with an earlier build.
public record DayResult(
        long seed,
        String remotingClients,
        String unfinished,
        String logs,
        Optional<Upgrade> upgrade,
        Deduplication deduplication,
        @JsonUnwrapped PromiseVerdict verdict) {
    /// The versions and feature levels that the nodes reported first and last.
    public record Upgrade(
            String commit,
            List<String> fromVersions,
            int fromFeatureLevel,
            List<String> toVersions,
            int toFeatureLevel) {
        String toText() {
            return "upgrade from " + commit + ": " + String.join(" and ", fromVersions) + " at feature level "
                    + fromFeatureLevel + " to " + String.join(" and ", toVersions) + " at feature level "
                    + toFeatureLevel + "\n";
        }
    }

    /// The topics with deduplication, the number of their `messages` that were judged, the second copies of those
    /// (excused or not), and the nodes' counters.
    public record Deduplication(List<String> topics, long messages, long secondCopies, DeduplicationCounts counts) {
        String toText() {
            return "deduplication on " + String.join(" and ", topics) + ": " + secondCopies + " second copies of "
                    + messages + " messages; " + counts.toText() + "\n";
        }
    }

    @JsonProperty("passed")
    public boolean hasPassed() {
        return unfinished.isEmpty() && verdict.violations().isEmpty();
    }

    public String toText() {
        return "longest delay of a message in seconds, without what is excused (remoting clients " + remotingClients
                + ")\n\n"
                + VerdictText.delays(verdict.events())
                + VerdictText.excused(verdict.excused())
                + "\n"
                + upgrade.map(Upgrade::toText).orElse("")
                + deduplication.toText()
                + VerdictText.violations(verdict.violations())
                + (unfinished.isEmpty() ? "" : "NOT FINISHED: " + unfinished + "\n")
                + "logs and ledgers: " + logs + "\n"
                + "seed " + seed + ": " + verdict.acknowledged() + " messages acknowledged, " + verdict.listenerCalls()
                + " listener calls, " + verdict.duplicates() + " duplicates, " + verdict.failedSends()
                + " failed sends: "
                + (hasPassed() ? "passed" : "FAILED") + "\n";
    }
}
