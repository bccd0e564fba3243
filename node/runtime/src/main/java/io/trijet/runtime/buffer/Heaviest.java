// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;

/// Chooses the connections to close when all together hold too much: those that hold most, and not the newest, which
/// may be any client's. Pure.
public final class Heaviest {
    /// This part of the limit is freed as well, so that the connections are not ranked for each read.
    private static final int SPARE_DIVISOR = 64;

    private record Weighed<T>(T holder, long bytes) implements Comparable<Weighed<T>> {
        @Override
        public int compareTo(Weighed<T> other) {
            return Long.compare(other.bytes, bytes);
        }
    }

    private Heaviest() {}

    /// The fewest holders without which `totalBytes` is safely below the limit; none if it does not exceed it.
    public static <T> List<T> of(Collection<T> holders, ToLongFunction<T> bytes, long totalBytes, long limitBytes) {
        if (totalBytes <= limitBytes) return List.of();
        var weighed = new ArrayList<Weighed<T>>();
        for (var holder : holders) {
            long held = bytes.applyAsLong(holder);
            if (held > 0) weighed.add(new Weighed<>(holder, held));
        }
        var ranking = new PriorityQueue<>(weighed);
        var chosen = new ArrayList<T>();
        long left = totalBytes;
        while (left > limitBytes - limitBytes / SPARE_DIVISOR && !ranking.isEmpty()) {
            var next = ranking.remove();
            chosen.add(next.holder);
            left -= next.bytes;
        }
        return chosen;
    }
}
