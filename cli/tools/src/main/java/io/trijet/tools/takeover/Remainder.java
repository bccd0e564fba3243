// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// What is still pending on an old broker. When nothing is left the broker can be shut down.
///
/// `openTopics` are the topics for which it was reopened to producers.
public record Remainder(String broker, double sendsPerSecond, List<Finding> findings, List<String> openTopics) {
    /// The subject of findings about dead letters that have not been copied.
    static final String DEAD_LETTERS = "dead letters";

    public Remainder {
        findings = List.copyOf(findings);
        openTopics = List.copyOf(openTopics);
    }

    /// Computes what is pending on one broker. `ignored` lists consumer groups that are no longer needed.
    static Remainder of(Inventory old, String broker, Set<String> ignored, List<String> openTopics) {
        var findings = new ArrayList<Finding>();
        double rate = 0;
        for (var known : old.brokers()) {
            if (!known.name().equals(broker)) continue;
            rate = known.sendsPerSecond();
            findings.addAll(TakeoverRules.pending(known));
            findings.addAll(TakeoverRules.deadLetters(known));
        }
        for (var consumer : old.consumers()) {
            if (consumer.broadcasts() && !ignored.contains(consumer.group()))
                findings.add(TakeoverRules.broadcasting(consumer));
            long lag = consumer.lag().getOrDefault(broker, 0L);
            if (lag == 0 || ignored.contains(consumer.group())) continue;
            var who = consumer.clients().isEmpty() ? ", and no consumer is connected: --ignore skips the group" : "";
            findings.add(new Finding(
                    Finding.Verdict.PENDING, "consumers", consumer.group(), lag + " messages to read" + who));
        }
        return new Remainder(broker, rate, findings, openTopics);
    }

    /// Returns whether the broker is closed, idle and drained. Ignores findings that waiting cannot resolve, such
    /// as dead letters.
    public boolean isEmpty() {
        return findings.stream().noneMatch(finding -> finding.verdict() == Finding.Verdict.PENDING)
                && openTopics.isEmpty()
                && sendsPerSecond < 0.01;
    }

    public boolean hasDeadLetters() {
        return findings.stream().anyMatch(finding -> finding.what().equals(DEAD_LETTERS));
    }
}
