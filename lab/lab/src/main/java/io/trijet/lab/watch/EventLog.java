// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/// A bounded log of events, numbered in the order in which the lab learned of them; the oldest are dropped.
///
/// Thread-safe. The listener receives the events in id order, each after it has become readable here. Ids begin at the
/// start time, so those of a later lab are greater.
public final class EventLog {
    public static final int KEPT = 2_000;

    private static final long NUMBERS_PER_MILLI = 1_000;

    private final Deque<ClusterEvent> kept = new ArrayDeque<>();
    private final Consumer<ClusterEvent> listener;
    private long lastId;

    /// The events after a given id, oldest first. `isWhole` is false if some have already been dropped.
    public record After(List<ClusterEvent> happenings, long oldestId, long newestId, boolean isWhole) {}

    public EventLog(long startedMillis, Consumer<ClusterEvent> listener) {
        this.lastId = startedMillis * NUMBERS_PER_MILLI;
        this.listener = listener;
    }

    public synchronized void add(ClusterEvent.Draft draft) {
        var happening = draft.numbered(++lastId);
        if (kept.size() == KEPT) kept.removeFirst();
        kept.addLast(happening);
        listener.accept(happening);
    }

    /// Returns the events after `id`, or all retained events if `id` is 0.
    public synchronized After after(long id) {
        long oldest = kept.isEmpty() ? lastId + 1 : kept.getFirst().id();
        boolean isWhole = id == 0 || id >= oldest - 1;
        var later = kept.stream().filter(happening -> happening.id() > id).toList();
        return new After(later, oldest, lastId, isWhole);
    }
}
