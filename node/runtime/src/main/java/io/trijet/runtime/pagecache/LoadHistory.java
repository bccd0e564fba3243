// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/// Remembers which loads did not help, so that no reader repeats its attempt forever. Thread-safe.
///
/// A range is *exempt* from aborting for a while if its load failed, or did not leave it in the cache. The lane then
/// reads it itself, and gets the real data or error. Files are identified by their paths, because they may be closed
/// and opened again between two attempts.
final class LoadHistory {
    static final int MAX_ENTRIES = 4096;
    static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// A ring with the hashes of the latest loads, which take far less heap than their paths. A collision only
    /// causes a needless check.
    private final int[] loads = new int[MAX_ENTRIES];

    private final SequencedMap<Path, Exemption> exemptions = new LinkedHashMap<>();
    /// The latest lookups by the hash of their path. A collision lets one `open` block.
    private final SequencedMap<Integer, Long> lookupNanos = new LinkedHashMap<>();

    private int nextLoad;

    /// One range that covers all exempt bytes of a file, so that an attempt with any number of reads can complete.
    private record Exemption(long from, long to, long sinceNanos) {}

    /// Records a load, and returns whether a recent one began at the same position.
    boolean recordLoad(Path file, long position) {
        int hash = Objects.hash(file, position);
        boolean isRepeated = false;
        // The scan has a lock of its own, so that no lane waits for it.
        synchronized (loads) {
            for (int known : loads) isRepeated |= known == hash;
            loads[nextLoad] = hash;
            nextLoad = (nextLoad + 1) % loads.length;
        }
        return isRepeated;
    }

    synchronized void exempt(Path file, long from, long to, long nowNanos) {
        var known = exemption(file, nowNanos).orElse(new Exemption(from, to, nowNanos));
        put(exemptions, file, new Exemption(Math.min(from, known.from()), Math.max(to, known.to()), nowNanos));
    }

    /// Returns whether any of the bytes `[from, to)` is exempt.
    synchronized boolean isExempt(Path file, long from, long to, long nowNanos) {
        return exemption(file, nowNanos)
                .filter(known -> from < known.to() && known.from() < to)
                .isPresent();
    }

    private Optional<Exemption> exemption(Path file, long nowNanos) {
        return Optional.ofNullable(exemptions.get(file)).filter(known -> nowNanos - known.sinceNanos() < EXPIRY_NANOS);
    }

    /// Records that an I/O thread has looked up a path, whether or not the file exists.
    synchronized void lookedUp(Path file, long nowNanos) {
        put(lookupNanos, file.hashCode(), nowNanos);
    }

    synchronized boolean wasLookedUp(Path file, long nowNanos) {
        var nanos = lookupNanos.get(file.hashCode());
        return nanos != null && nowNanos - nanos < EXPIRY_NANOS;
    }

    private static <K, V> void put(SequencedMap<K, V> table, K key, V value) {
        table.putLast(key, value);
        if (table.size() > MAX_ENTRIES) table.pollFirstEntry();
    }
}
