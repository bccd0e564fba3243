// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.trijet.entrance.metrics.StoredTimes.Place;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// Estimates how long messages have been waiting for their consumers.
///
/// The age comes from the queues' end offsets at earlier scrapes, so it is accurate to the scrape interval and needs no
/// message reads. Only messages stored before this process's first scrape are read for their store time: a few per
/// scrape, and each only once. Any thread.
final class LagAges {
    /// Beyond this the samples are thinned out, so older ages are less precise.
    static final int MAX_SAMPLES = 256;
    /// Until the others are read, they are as old as the first scrape, at least.
    static final int READ_PER_SCRAPE = 64;

    private final LongSupplier nanos;
    private final LongSupplier wallMillis;
    /// Replaced, never changed; of two scrapes at the same time one may be missing.
    private volatile List<Sample> samples = List.of();
    /// When messages were stored that are older than the first sample. Replaced like `samples`.
    private volatile Map<Place, Long> stored = Map.of();

    /// Offsets of each shard's queues at one time. The maps are those of the broker, which never change.
    private record Sample(long nanos, Map<String, SortedMap<QueueKey, QueueRange>> ranges) {
        /// True if the queue had a message at the place by then.
        boolean has(Place place) {
            var known = ranges.get(place.shard());
            var range = known == null ? null : known.get(place.queue());
            return range != null && range.maxOffset() > place.offset();
        }
    }

    LagAges(LongSupplier nanos, LongSupplier wallMillis) {
        this.nanos = nanos;
        this.wallMillis = wallMillis;
    }

    /// Notes how far the queues of each shard are now.
    void note(Map<String, SortedMap<QueueKey, QueueRange>> ranges) {
        samples = with(samples, new Sample(nanos.getAsLong(), Map.copyOf(ranges)));
    }

    /// Of the messages that wait now, reads those that were there before the first scrape.
    void read(Collection<Place> waiting, StoredTimes times) {
        var first = samples.getFirst();
        var old = waiting.stream().filter(first::has).collect(Collectors.toSet());
        var known = new HashMap<>(stored);
        known.keySet().retainAll(old);
        var unread = old.stream()
                .filter(place -> !known.containsKey(place))
                .limit(READ_PER_SCRAPE)
                .toList();
        if (!unread.isEmpty()) known.putAll(times.of(unread));
        stored = Map.copyOf(known);
    }

    int count() {
        return samples.size();
    }

    private static List<Sample> with(List<Sample> before, Sample now) {
        var after = new ArrayList<Sample>(before.size() + 1);
        boolean isFull = before.size() >= MAX_SAMPLES;
        // Of the older half every second one goes; the first stays.
        for (int i = 0; i < before.size(); i++)
            if (!isFull || i >= MAX_SAMPLES / 2 || i % 2 == 0) after.add(before.get(i));
        after.add(now);
        return List.copyOf(after);
    }

    /// How long the message has been there.
    double seconds(Place place) {
        var read = stored.get(place);
        if (read != null) return Math.max(0, wallMillis.getAsLong() - read) / 1e3;
        var known = samples;
        int low = 0;
        int high = known.size();
        while (low < high) {
            int middle = (low + high) / 2;
            if (known.get(middle).has(place)) high = middle;
            else low = middle + 1;
        }
        // `low` is the first that had it: it came after the one before.
        if (known.isEmpty()) return 0;
        return (nanos.getAsLong() - known.get(Math.max(0, low - 1)).nanos()) / 1e9;
    }
}
