// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The end of each shard's log over time. Not thread-safe. Members are only sampled, so a time is known as a lower or
/// an upper bound.
public final class LogGrowth {
    /// An upper bound on the sampling interval.
    private static final long MAX_SAMPLE_GAP_NANOS = 100_000_000;

    private final Map<String, NavigableMap<Long, Long>> furthest = new HashMap<>();
    private final Map<String, List<Sample>> leaders = new HashMap<>();

    private final Map<String, NavigableMap<Long, Long>> starts = new TreeMap<>();

    private record Sample(long term, long end, long nanos) {}

    /// Records a sample of a member's log end.
    public void saw(String broker, long end, long nanos) {
        var ends = furthest.computeIfAbsent(broker, _ -> new TreeMap<>());
        if (ends.isEmpty() || end > ends.lastKey()) ends.put(end, nanos);
    }

    /// Records a sample of the log end of the leader of `term`.
    public void sawLeader(String broker, long term, long end, long nanos) {
        var samples = leaders.computeIfAbsent(broker, _ -> new ArrayList<>());
        if (samples.isEmpty() || samples.getLast().term != term || samples.getLast().end != end)
            samples.add(new Sample(term, end, nanos));
    }

    /// Records a sample of a leader's log start.
    public void sawStart(String broker, long start, long nanos) {
        if (start > 0) starts.computeIfAbsent(broker, _ -> new TreeMap<>()).putIfAbsent(start, nanos);
    }

    /// Returns, for each broker name, the leaders' log start positions and when each was first seen.
    Map<String, NavigableMap<Long, Long>> starts() {
        return starts;
    }

    /// Returns an upper bound for the end of the broker's log at the given time.
    long endBy(String broker, long nanos) {
        long end = 0;
        for (var seen : furthest.getOrDefault(broker, new TreeMap<>()).entrySet()) {
            end = seen.getKey();
            if (seen.getValue() - MAX_SAMPLE_GAP_NANOS > nanos) return end;
        }
        return nanos == Long.MAX_VALUE || end == 0 ? Long.MAX_VALUE : end;
    }

    /// Returns a time at which no replica's log had reached `position` yet.
    public long notBefore(String broker, long position) {
        var earlier = furthest.getOrDefault(broker, new TreeMap<>()).lowerEntry(position);
        return earlier == null ? 0 : earlier.getValue();
    }

    /// Returns a time after the leader of `term` appended its record at `position`, or `Long.MAX_VALUE` if that was
    /// not observed.
    public long notAfter(String broker, long term, long position) {
        return leaders.getOrDefault(broker, List.of()).stream()
                .filter(sample -> sample.term == term && sample.end > position)
                .mapToLong(Sample::nanos)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
