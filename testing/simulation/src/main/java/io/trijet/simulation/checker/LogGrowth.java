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
    /// Members are looked at more often than this.
    private static final long UNSEEN_NANOS = 100_000_000;

    private final Map<String, NavigableMap<Long, Long>> furthest = new HashMap<>();
    private final Map<String, List<Look>> leaders = new HashMap<>();

    private final Map<String, NavigableMap<Long, Long>> starts = new TreeMap<>();

    private record Look(long term, long end, long nanos) {}

    /// A member's log ends at `end` now.
    public void saw(String broker, long end, long nanos) {
        var ends = furthest.computeIfAbsent(broker, _ -> new TreeMap<>());
        if (ends.isEmpty() || end > ends.lastKey()) ends.put(end, nanos);
    }

    /// The log of the leader of `term` ends at `end` now.
    public void sawLeader(String broker, long term, long end, long nanos) {
        var looks = leaders.computeIfAbsent(broker, _ -> new ArrayList<>());
        if (looks.isEmpty() || looks.getLast().term != term || looks.getLast().end != end)
            looks.add(new Look(term, end, nanos));
    }

    /// A leader's log begins at `start` now.
    public void sawStart(String broker, long start, long nanos) {
        if (start > 0) starts.computeIfAbsent(broker, _ -> new TreeMap<>()).putIfAbsent(start, nanos);
    }

    /// For each broker, the positions at which a leader's log began, and when that was first seen.
    Map<String, NavigableMap<Long, Long>> starts() {
        return starts;
    }

    /// A position that no log had passed at this time.
    long endBy(String broker, long nanos) {
        long end = 0;
        for (var seen : furthest.getOrDefault(broker, new TreeMap<>()).entrySet()) {
            end = seen.getKey();
            if (seen.getValue() - UNSEEN_NANOS > nanos) return end;
        }
        return nanos == Long.MAX_VALUE || end == 0 ? Long.MAX_VALUE : end;
    }

    /// A time at which no log had reached `position` yet.
    public long notBefore(String broker, long position) {
        var earlier = furthest.getOrDefault(broker, new TreeMap<>()).lowerEntry(position);
        return earlier == null ? 0 : earlier.getValue();
    }

    /// A time after the leader of `term` appended its record at `position`; infinite if that was not observed.
    public long notAfter(String broker, long term, long position) {
        return leaders.getOrDefault(broker, List.of()).stream()
                .filter(look -> look.term == term && look.end > position)
                .mapToLong(Look::nanos)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
