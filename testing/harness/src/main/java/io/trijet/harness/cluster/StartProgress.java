// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Progress of nodes that start, and since when none of them has come any further. It decides whether waiting is worth
/// it. Pure, immutable.
///
/// Time alone says nothing: on a busy machine a start takes minutes. A node moves when it has another reason for not
/// being ready, when its logs grow, or, before it tells of its logs, when it works.
///
/// `marks` is how each node was when it moved last, `latest` how it is.
public record StartProgress(Map<String, Sign> marks, Map<String, Sign> latest, long movedNanos) {
    /// Processor time that counts as work. A node that only idles needs more than a minute for it.
    private static final long WORK_NANOS = Duration.ofSeconds(1).toNanos();
    /// Shorter pauses are not worth a word.
    private static final Duration NOTED = Duration.ofSeconds(15);

    /// One observation of a node that starts. `waitsFor` is why it is not ready, in its own words;
    /// empty if it is ready. `logEnds`: the ends of its logs, added up; empty until it tells them.
    /// `cpuNanos`: of this process so far.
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
        return "nothing has moved for " + standstill.toSeconds() + " s; " + text;
    }
}
