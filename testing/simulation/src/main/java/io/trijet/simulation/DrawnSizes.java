// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.NodeId;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.world.World;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Draws the sizes and limits of one run, and records those that differ from the usual value.
///
/// A size is drawn when a process asks for it, so no list of sizes can be incomplete. Its value depends only on the
/// seed, its name and the machine: adding or excluding one size does not change the others.
final class DrawnSizes {
    /// The possible percentages of sizes that a seed reduces. They vary because one tiny size can keep the load
    /// from reaching another.
    private static final int[] PERCENTS = {15, 40, 80};

    /// The sizes of index pages and kept files, each of which takes some memory. Tiny ones are so many that they
    /// fill the index budget of a 1 MiB heap, after which a node rightly rejects new queues.
    private static final Set<String> NEED_LARGE_HEAP =
            Set.of("TablePages.LINES", "KeptCopy.MAX_BYTES", "KeptCopy.MAX_ENTRIES", "KeptCopy.MAX_KEYS");

    private final World world;
    private final Set<Fault> faults;
    private final Set<String> only;
    private final int percent;
    private final SortedMap<String, SortedMap<NodeId, Long>> reduced = new TreeMap<>();

    /// Creates the sizes of one run. If `only` is not empty, only the sizes that it names may be reduced.
    DrawnSizes(World world, Set<Fault> faults, Set<String> only) {
        this.world = world;
        this.faults = faults;
        this.only = only;
        percent = PERCENTS[world.random("sizes").nextInt(PERCENTS.length)];
    }

    Tuning tuning(NodeId machine) {
        var values = new IdentityHashMap<Tunable, Integer>();
        return tunable -> values.computeIfAbsent(
                tunable, _ -> (int) size(machine, tunable.name(), tunable.min(), tunable.standard()));
    }

    /// Draws a capacity or a batch or cache size, between `min` and `usual`.
    long size(NodeId machine, String name, long min, long usual) {
        if (faults.contains(Fault.SMALL_HEAPS) && NEED_LARGE_HEAP.contains(name)) return usual;
        // A snapshot that is spooled to a file may not use a full disk's reserve, so an operator must free space.
        if (faults.contains(Fault.SMALL_DISKS) && name.equals("Spool.MAX_HEAP_BYTES")) return usual;
        // A slow step takes the same time at any size, so tiny ones make the check of a large batch time out.
        if (faults.contains(Fault.SLOW_WORK) && name.equals("ContentDigest.STEP_BYTES")) return usual;
        return faults.contains(Fault.SMALL_SIZES) ? draw(machine, name, min, usual) : usual;
    }

    /// Returns a limit above which requests are rejected, from `min` to `usual`.
    long limit(NodeId machine, String name, long min, long usual) {
        return faults.contains(Fault.LOW_LIMITS) ? draw(machine, name, min, usual) : usual;
    }

    /// Draws a value from the limit's default up to its maximum. It has its own name, and thus its own random
    /// stream.
    int raised(NodeId machine, Limit limit) {
        long value = size(machine, "raised-" + limit.key(), 2 * limit.standard(), limit.max() + 1);
        return (int) (value > limit.max() ? limit.standard() : value);
    }

    /// Returns the reduced values drawn so far, by name and machine.
    SortedMap<String, SortedMap<NodeId, Long>> reduced() {
        return reduced;
    }

    private long draw(NodeId machine, String name, long min, long usual) {
        var chance = world.random("size " + name);
        boolean isExcluded = !only.isEmpty() && !only.contains(name);
        if (isExcluded || min >= usual || chance.nextInt(100) >= percent) return usual;
        boolean isSameEverywhere = chance.nextBoolean();
        long value = between(min, usual, isSameEverywhere ? chance : world.random("size " + name + " of " + machine));
        reduced.computeIfAbsent(name, _ -> new TreeMap<>()).put(machine, value);
        return value;
    }

    /// Returns the minimum, a value near it, or one of any magnitude below `usual`, with equal odds.
    private static long between(long min, long usual, RandomGenerator chance) {
        long range = usual - min;
        int bits = Long.SIZE - Long.numberOfLeadingZeros(range);
        return switch (chance.nextInt(3)) {
            case 0 -> min;
            case 1 -> min + chance.nextLong(Math.min(range, 3 * min + 4));
            default -> min + chance.nextLong(range >> chance.nextInt(bits));
        };
    }
}
