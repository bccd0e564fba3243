// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Thrown by `CachedReads.attempt` if data is not in the page cache. This is no error: the caller loads the data, and
/// repeats its step afterwards.
public final class ColdReadException extends Exception {
    private static final long serialVersionUID = 1;

    /// The cached bytes after which `including` stops, because probing them takes the lane's time.
    private static final int MAX_PROBED_BYTES = 1 << 20;

    /// A read whose only purpose is to learn whether an item is cached. It returns the number of bytes read.
    public interface Probe<T, E extends Exception> {
        long read(T item) throws E;
    }

    private final transient List<ColdRange> ranges;

    ColdReadException(List<ColdRange> ranges) {
        super("not in the page cache", null, false, false);
        assert !ranges.isEmpty() : "nothing to load";
        this.ranges = ranges;
    }

    /// Combines one or more cold reads, so that they are loaded in parallel.
    public static ColdReadException of(List<ColdReadException> reads) {
        return new ColdReadException(
                reads.stream().flatMap(read -> read.ranges.stream()).toList());
    }

    /// Returns this cold read together with those of the items that the caller will read next, so that a reader
    /// that must keep an order still loads in parallel.
    public <T, E extends Exception> ColdReadException including(Stream<T> next, Probe<T, E> probe) throws E {
        var misses = new ArrayList<>(List.of(this));
        long cachedBytes = 0;
        for (T item : next.toList()) {
            try {
                cachedBytes += CachedReads.attempt(() -> probe.read(item));
            } catch (ColdReadException cold) {
                misses.add(cold);
            }
            if (cachedBytes >= MAX_PROBED_BYTES) break;
        }
        return of(misses);
    }

    ColdReadException awaitingFirstHalf() {
        var all = new ArrayList<>(ranges);
        all.subList(Math.ceilDiv(all.size(), 2), all.size()).replaceAll(ColdReadException::unawaited);
        return new ColdReadException(all);
    }

    private static ColdRange unawaited(ColdRange range) {
        return (priority, readAheadBytes, lane, loaded) -> {
            range.load(priority, readAheadBytes, lane, () -> {});
            lane.post(loaded);
        };
    }

    /// Loads the missing data in parallel, then runs `retry` once, in a later task of `lane`.
    ///
    /// Anything may happen meanwhile: a truncation, a deletion, a leader change, a shutdown. `retry` must therefore
    /// check its preconditions again, and it may meet another cold read.
    public void load(Lane lane, ReadPriority priority, Runnable retry) {
        load(lane, priority, 0, retry);
    }

    /// Loads the missing data for a sequential reader, with `readAheadBytes` after each range.
    public void load(Lane lane, ReadPriority priority, long readAheadBytes, Runnable retry) {
        var countdown = new Runnable() {
            private int remaining = ranges.size();

            @Override
            public void run() {
                if (--remaining == 0) retry.run();
            }
        };
        for (var range : ranges) range.load(priority, readAheadBytes, lane, countdown);
    }
}
