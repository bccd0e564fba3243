// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import java.nio.file.Path;
import java.util.LinkedHashMap;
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

    private final SequencedMap<Place, Boolean> loads = new LinkedHashMap<>();
    private final SequencedMap<Path, Exemption> exemptions = new LinkedHashMap<>();
    private final SequencedMap<Path, Long> lookupNanos = new LinkedHashMap<>();

    private record Place(Path file, long position) {}

    /// One range that covers all exempt bytes of a file, so that an attempt with any number of reads can complete.
    private record Exemption(long from, long to, long sinceNanos) {}

    /// Records a load, and returns whether a recent one began at the same position.
    synchronized boolean recordLoad(Path file, long position) {
        var place = new Place(file, position);
        boolean isRepeated = loads.containsKey(place);
        put(loads, place, true);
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
        put(lookupNanos, file, nowNanos);
    }

    synchronized boolean wasLookedUp(Path file, long nowNanos) {
        var nanos = lookupNanos.get(file);
        return nanos != null && nowNanos - nanos < EXPIRY_NANOS;
    }

    private static <K, V> void put(SequencedMap<K, V> table, K key, V value) {
        table.putLast(key, value);
        if (table.size() > MAX_ENTRIES) table.pollFirstEntry();
    }
}
