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
public record StartProgress(Map<String, Sign> marks, Map<String, Sign> latest, long movedNanos) {
    /// Processor time that counts as work. A node that only idles needs more than a minute for it.
    private static final long WORK_NANOS = Duration.ofSeconds(1).toNanos();
    /// Shorter pauses are not worth a word.
    private static final Duration NOTED = Duration.ofSeconds(15);

    /// One observation of a starting node. `waitsFor` is the reason it gives for not being ready; empty if it is
    /// ready. `logEnds`: the sum of the ends of its logs; empty until it reports them. `cpuNanos`: the CPU time of
    /// its process so far.
    public record Sign(long pid, String waitsFor, OptionalLong logEnds, long cpuNanos) {
        private boolean isFurtherThan(Sign before) {
            return pid != before.pid
                    || !withoutNumbers(waitsFor).equals(withoutNumbers(before.waitsFor))
                    || !logEnds.equals(before.logEnds)
                    || (logEnds.isEmpty() && cpuNanos - before.cpuNanos >= WORK_NANOS);
        }

        /// Some reasons count the seconds.
        private static String withoutNumbers(String words) {
            return words.replaceAll("[0-9]+", "");
        }
    }

    public StartProgress {
        marks = Map.copyOf(marks);
        latest = Map.copyOf(latest);
    }

    /// Before the first look.
    static StartProgress begun(long nowNanos) {
        return new StartProgress(Map.of(), Map.of(), nowNanos);
    }

    /// After one more look at all nodes, by name.
    StartProgress next(Map<String, Sign> signs, long nowNanos) {
        var next = new TreeMap<String, Sign>();
        boolean hasMoved = false;
        for (var entry : signs.entrySet()) {
            var mark = marks.get(entry.getKey());
            boolean isFurther = mark == null || entry.getValue().isFurtherThan(mark);
            // The old mark stays until then, so that slow work adds up.
            next.put(entry.getKey(), isFurther ? entry.getValue() : mark);
            hasMoved |= isFurther;
        }
        return new StartProgress(next, signs, hasMoved ? nowNanos : movedNanos);
    }

    /// For how long no node has moved.
    Duration standstill(long nowNanos) {
        return Duration.ofNanos(nowNanos - movedNanos);
    }

    /// What is waited for, for people: nodes that wait for the same stand together.
    String words(long nowNanos) {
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
        if (standstill.compareTo(NOTED) < 0) return text;
        return "no progress for " + standstill.toSeconds() + " s; " + text;
    }
}
