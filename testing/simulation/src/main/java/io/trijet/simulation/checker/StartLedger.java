// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Checks where one consumer group has started in a topic, by what its listeners have received. Owned by the
/// simulator's thread.
public final class StartLedger {
    public static final String SKIPS_NOTHING = "a group receives every message after its start";
    public static final String NO_HISTORY = "a group receives no message from before its start";
    private static final long MILLI = 1_000_000;

    /// An acknowledged message, which was stored between these times.
    public record Sent(String id, QueueId queue, long sentNanos, long acknowledgedNanos) {}

    /// Where a group must start.
    public sealed interface Start {
        record At(long nanos) implements Start {}

        /// Between the first subscription and the first response about the topic that any member gets.
        record AtFirstResponse(long subscribedNanos) implements Start {}
    }

    private final String group;
    private final Map<String, Long> firstResponses = new HashMap<>();
    private final Set<String> received = new HashSet<>();

    public StartLedger(String group) {
        this.group = group;
    }

    /// Records a response to an offset query, pop or receive that is no error. "Not found" counts.
    public void responded(String topic, long nowNanos) {
        firstResponses.putIfAbsent(topic, nowNanos);
    }

    public boolean hasResponse(String topic) {
        return firstResponses.containsKey(topic);
    }

    public void received(String id) {
        received.add(id);
    }

    /// Reports the messages that were sent after the start, and have not been received.
    public Optional<Violation> skipped(List<Sent> retained, Start start) {
        return report(
                SKIPS_NOTHING,
                " has skipped ",
                retained,
                sent -> sent.sentNanos >= latest(start, sent.queue.topic()) && !received.contains(sent.id));
    }

    /// Reports the messages that were acknowledged before the start, and have been received.
    public Optional<Violation> unwanted(List<Sent> retained, Start start) {
        return report(
                NO_HISTORY,
                " has received ",
                retained,
                sent -> sent.acknowledgedNanos < earliest(start) && received.contains(sent.id));
    }

    private static long earliest(Start start) {
        return switch (start) {
            case Start.At(long nanos) -> nanos;
            case Start.AtFirstResponse(long subscribedNanos) -> subscribedNanos;
        };
    }

    /// Returns the latest time at which the group may have started. One that never got a response is owed everything
    /// since its subscription, so that it cannot pass.
    private long latest(Start start, String topic) {
        return start instanceof Start.At ? earliest(start) : firstResponses.getOrDefault(topic, earliest(start));
    }

    private Optional<Violation> report(String check, String verb, List<Sent> retained, Predicate<Sent> isWrong) {
        var wrong = retained.stream().filter(isWrong).toList();
        return wrong.stream()
                .findFirst()
                .map(first -> new Violation(
                        check,
                        "group " + group + verb + wrong.size() + " of " + retained.size() + " messages, first "
                                + first.id + " of " + first.queue + ", sent at " + first.sentNanos / MILLI + " ms"));
    }
}
