// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.Lane;
import io.trijet.environment.ObjectStorage;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.SimulatedArchive;
import io.trijet.world.World;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// The archive of a run, which all its clusters use, with a checker on every call: no cluster overwrites or deletes
/// an object that another one stored, and none deletes a file's object within the grace period.
final class SharedArchive {
    private static final String CHECK = "the archive keeps what is not a cluster's to delete";

    /// The clock error that the grace period check tolerates.
    private static final long CLOCK_TOLERANCE_NANOS = RunPlan.SECOND;

    private final World world;
    private final SimulatedArchive storage;
    private final Consumer<Violation> violated;
    private final Map<String, FirstPut> puts = new HashMap<>();

    /// The names of the objects that were read. Replicas read only objects that a kept file refers to.
    private final Set<String> read = new HashSet<>();

    private record FirstPut(String cluster, long nanos) {}

    private SharedArchive(World world, SimulatedArchive storage, Consumer<Violation> violated) {
        this.world = world;
        this.storage = storage;
        this.violated = violated;
    }

    /// Creates the run's archive, if it has one. Most seeds with a per-topic retention archive their oldest
    /// messages.
    static Optional<SharedArchive> draw(World world, RunPlan plan, Consumer<Violation> violated) {
        var chance = world.random("archives");
        boolean isUsed = !chance.nextBoolean() || plan.faults().contains(Fault.SECOND_CLUSTER);
        if (!plan.keeping().isTopicKept() || !isUsed) return Optional.empty();
        var storage = new SimulatedArchive(world);
        storage.degrade(RunPlan.MILLI << chance.nextInt(10), chance.nextInt(3) * 0.1);
        return Optional.of(new SharedArchive(world, storage, violated));
    }

    /// Returns the grace period before archived objects are deleted. It ends within the run, unless backups depend
    /// on the objects.
    static Duration grace(RunPlan plan) {
        return plan.faults().contains(Fault.BACKUP) ? Duration.ofDays(7) : Duration.ofSeconds(3);
    }

    SimulatedArchive storage() {
        return storage;
    }

    /// Returns one cluster's view of the archive, which checks every write and deletion.
    ObjectStorage of(String cluster, Duration grace) {
        return new ObjectStorage() {
            @Override
            public void put(String name, Content content, Lane lane, Callback<Long> answer) {
                checkOwner(
                        puts.computeIfAbsent(name, _ -> new FirstPut(cluster, world.nanos())),
                        cluster,
                        "overwrote " + name);
                storage.put(name, content, lane, answer);
            }

            @Override
            public void get(String name, long position, int bytes, Lane lane, Callback<MemorySegment> answer) {
                read.add(name);
                storage.get(name, position, bytes, lane, answer);
            }

            @Override
            public void delete(String name, Lane lane, Callback<String> answer) {
                checkDeletion(name, cluster, grace);
                storage.delete(name, lane, answer);
            }
        };
    }

    private void checkDeletion(String name, String cluster, Duration grace) {
        var put = puts.get(name);
        if (put == null) return;
        checkOwner(put, cluster, "deleted " + name);
        long ageNanos = world.nanos() - put.nanos;
        if (read.contains(name) && ageNanos < grace.toNanos() - CLOCK_TOLERANCE_NANOS)
            violated.accept(new Violation(
                    CHECK,
                    name + " was deleted " + ageNanos / RunPlan.MILLI
                            + " ms after it was stored, with a grace period of " + grace));
    }

    private void checkOwner(FirstPut put, String cluster, String what) {
        if (!put.cluster.equals(cluster))
            violated.accept(new Violation(
                    CHECK, "cluster " + cluster + " " + what + ", which cluster " + put.cluster + " stored"));
    }
}
