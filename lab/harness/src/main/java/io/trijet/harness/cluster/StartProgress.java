// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The progress of starting nodes, and the time since any of them last advanced. It decides whether to keep waiting.
/// Pure, immutable.
///
/// A fixed timeout does not work, because a start can take minutes on a busy machine. A node advances when its reason
/// for not being ready changes, when its logs grow, or, before it reports its logs, when it uses CPU time.
///
/// `marks` is each node's state when it last advanced, `latest` its current state.
public record StartProgress(Map<String, Observation> marks, Map<String, Observation> latest, long movedNanos) {
    /// The CPU time that a starting node must use to count as making progress. An idle node takes more than a
    /// minute to use this much.
    private static final long WORK_NANOS = Duration.ofSeconds(1).toNanos();
    /// The shortest stall that the progress text mentions.
    private static final Duration MIN_REPORTED_STALL = Duration.ofSeconds(15);

    /// One observation of a starting node. `waitsFor` is its reason for not being ready, or empty if it is ready.
    /// `logEnds` is the sum of its logs' end positions, or empty until it reports them. `cpuNanos` is its CPU time
    /// so far.
    public record Observation(long pid, String waitsFor, OptionalLong logEnds, long cpuNanos) {
        private boolean isFurtherThan(Observation before) {
            return pid != before.pid
                    || !withoutNumbers(waitsFor).equals(withoutNumbers(before.waitsFor))
                    || !logEnds.equals(before.logEnds)
                    || (logEnds.isEmpty() && cpuNanos - before.cpuNanos >= WORK_NANOS);
        }

        /// Removes the digits from a node's status message before it is compared with the previous one. Some
        /// messages include the elapsed seconds, and a change in those must not count as progress.
        private static String withoutNumbers(String words) {
            return words.replaceAll("[0-9]+", "");
        }
    }

    public StartProgress {
        marks = Map.copyOf(marks);
        latest = Map.copyOf(latest);
    }

    /// Returns the initial state, without observations.
    static StartProgress initial(long nowNanos) {
        return new StartProgress(Map.of(), Map.of(), nowNanos);
    }

    /// Returns the state after another observation of all nodes. `observations` is keyed by node name.
    StartProgress next(Map<String, Observation> observations, long nowNanos) {
        var next = new TreeMap<String, Observation>();
        boolean hasMoved = false;
        for (var entry : observations.entrySet()) {
            var mark = marks.get(entry.getKey());
            boolean isFurther = mark == null || entry.getValue().isFurtherThan(mark);
            // Keep the old observation until the node makes progress, so that small amounts of CPU time add
            // up.
            next.put(entry.getKey(), isFurther ? entry.getValue() : mark);
            hasMoved |= isFurther;
        }
        return new StartProgress(next, observations, hasMoved ? nowNanos : movedNanos);
    }

    /// Returns the time since any node last made progress.
    Duration standstill(long nowNanos) {
        return Duration.ofNanos(nowNanos - movedNanos);
    }

    /// Describes what the nodes are waiting for, grouping nodes with the same reason.
    String describe(long nowNanos) {
        var nodes = latest.entrySet().stream()
                .collect(Collectors.groupingBy(
                        entry -> entry.getValue().waitsFor(),
                        TreeMap::new,
                        Collectors.mapping(Map.Entry::getKey, Collectors.toCollection(TreeSet::new))));
        var text = nodes.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + ": "
                        + (entry.getKey().isEmpty() ? "ready" : entry.getKey()))
                .sorted()
                .collect(Collectors.joining("; "));
        var standstill = standstill(nowNanos);
        if (standstill.compareTo(MIN_REPORTED_STALL) < 0) return text;
        return "no progress for " + standstill.toSeconds() + " s; " + text;
    }
}
