// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.trijet.harness.chaos.judge.Findings;
import io.trijet.harness.chaos.judge.OrderHistory;
import io.trijet.harness.chaos.judge.ViolationKind;
import io.trijet.harness.evidence.DeferredMessage;
import io.trijet.harness.evidence.DeferredMessage.Fate;
import io.trijet.harness.trial.RunLog;
import io.trijet.harness.workload.OrderApplication;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The result of one run. Times in the lists are seconds since its start.
///
/// `why` describes the failure or the missing prerequisite, and is empty for `PASSED`. `allowed` describes what the
/// mode does not guarantee. `duplicated` counts the duplicates that the client's own retries explain. `silentMillis` is
/// the longest time without an acknowledgement from any shard, and `silentShardMillis` the longest for a single shard.
/// `waitedMillis` is the longest time from a message's acknowledgement to its delivery to a consumer group.
public record ChaosResult(
        String scenario,
        String mode,
        Verdict verdict,
        String why,
        String allowed,
        double seconds,
        Sends sends,
        Deferred deferred,
        List<Rejection> refusals,
        Map<String, Long> findings,
        Map<String, List<String>> examples,
        long duplicated,
        long delivered,
        long redelivered,
        boolean replicasIdentical,
        long silentMillis,
        @JsonProperty("silentGroupMillis") long silentShardMillis,
        long waitedMillis,
        List<FaultSpan> faults,
        List<RunLog.Event> events,
        List<Course> course) {
    /// Verdict on a run.
    public enum Verdict {
        PASSED,
        /// A guarantee was violated, or the cluster did not stabilize.
        BROKEN,
        /// A fault had no effect, so the run proves nothing.
        VOID,
        /// This machine lacks a prerequisite of the scenario.
        NOT_RUN
    }

    /// Number of sends by outcome.
    public record Sends(long ok, long failed, long unknown) {}

    /// The numbers of acknowledged messages by kind: committed transactions, rolled-back transactions, and delayed
    /// messages (`reminders`).
    public record Deferred(long committed, long rolledBack, long reminders) {
        static Deferred of(OrderHistory orders) {
            return new Deferred(
                    count(orders, message -> message.delay().isZero() && message.fate() == Fate.DELIVERED),
                    count(orders, message -> message.delay().isZero() && message.fate() == Fate.WITHHELD),
                    count(orders, message -> !message.delay().isZero() && message.fate() == Fate.DELIVERED));
        }

        private static long count(OrderHistory orders, Predicate<DeferredMessage> wanted) {
            return orders.messages().stream()
                    .filter(message -> message.sent().isAcknowledged() && OrderApplication.isWanted(message.id()))
                    .filter(wanted)
                    .count();
        }
    }

    /// A client error message with its numbers masked, and the count of unacknowledged sends that ended with it.
    public record Rejection(String what, long count) {}

    /// The period during which a fault was active. `bit` is true if the fault had an effect. `silentMillis` is the
    /// longest time without an acknowledgement between this fault's injection and the next fault or the end of the
    /// run.
    public record FaultSpan(String what, double from, double to, boolean bit, long silentMillis) {}

    /// Acknowledged sends in one second.
    public record Course(int second, long acknowledged) {}

    static ChaosResult without(String scenario, String mode, Verdict verdict, String why) {
        return new ChaosResult(
                scenario,
                mode,
                verdict,
                why,
                "",
                0,
                new Sends(0, 0, 0),
                new Deferred(0, 0, 0),
                List.of(),
                Map.of(),
                Map.of(),
                0,
                0,
                0,
                false,
                0,
                0,
                0,
                List.of(),
                List.of(),
                List.of());
    }

    static Map<String, Long> counts(Findings findings) {
        var counts = new TreeMap<String, Long>();
        for (var check : ViolationKind.values()) counts.put(word(check), findings.count(check));
        return counts;
    }

    static Map<String, List<String>> examples(Findings findings) {
        var examples = new TreeMap<String, List<String>>();
        findings.examples().forEach((check, named) -> examples.put(word(check), named));
        return examples;
    }

    long finding(ViolationKind check) {
        return findings.getOrDefault(word(check), 0L);
    }

    private static String word(ViolationKind check) {
        var words = check.name().split("_", -1);
        var text = new StringBuilder(words[0].toLowerCase(Locale.ROOT));
        for (int i = 1; i < words.length; i++)
            text.append(words[i].charAt(0)).append(words[i].substring(1).toLowerCase(Locale.ROOT));
        return text.toString();
    }
}
