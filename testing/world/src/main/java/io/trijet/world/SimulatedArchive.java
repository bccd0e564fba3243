// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

import io.trijet.environment.Lane;
import io.trijet.environment.ObjectStorage;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// In-memory object storage, shared by all machines. It may be slow, reject calls, lose responses, execute a call after
/// reporting its failure, and be down for a while.
public final class SimulatedArchive implements ObjectStorage {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final RandomGenerator random;
    private final SortedMap<String, byte[]> objects = new TreeMap<>();
    private long maxNanos = MILLI;
    private double failureRate;
    private long downUntilNanos = Long.MIN_VALUE;

    public SimulatedArchive(World world) {
        this.world = world;
        random = world.random("archive");
    }

    /// Sets the maximum latency of a call, and the fraction of calls that fail.
    public void degrade(long newMaxNanos, double share) {
        maxNanos = newMaxNanos;
        failureRate = share;
    }

    /// Rejects all calls for the next `nanos`.
    public void startOutage(long nanos) {
        downUntilNanos = world.nanos() + nanos;
    }

    /// Clears all faults and restores normal latency.
    public void heal() {
        degrade(MILLI, 0);
        downUntilNanos = Long.MIN_VALUE;
    }

    /// Creates an archive in another world with a copy of the current objects.
    public SimulatedArchive copyIn(World other) {
        var copy = new SimulatedArchive(other);
        objects.forEach((name, bytes) -> copy.objects.put(name, bytes.clone()));
        return copy;
    }

    /// Returns the names of all objects.
    public List<String> names() {
        return List.copyOf(objects.keySet());
    }

    /// Flips a bit of an object.
    public void damage(String name, int at) {
        Objects.requireNonNull(objects.get(name))[at] ^= 1;
    }

    /// Deletes an object to simulate data loss.
    public void lose(String name) {
        objects.remove(name);
    }

    @Override
    public void put(String name, Content content, Lane lane, Callback<Long> answer) {
        var bytes = new byte[Math.toIntExact(content.bytes())];
        try (content) {
            content.read(0, MemorySegment.ofArray(bytes));
        } catch (IOException e) {
            lane.post(() -> answer.failed(e));
            return;
        }
        call(lane, answer, () -> {
            objects.put(name, bytes);
            return (long) bytes.length;
        });
    }

    @Override
    public void get(String name, long position, int bytes, Lane lane, Callback<MemorySegment> answer) {
        call(lane, answer, () -> {
            var object = objects.get(name);
            if (object == null) return null;
            long begin = Math.min(position, object.length);
            long end = Math.min(position + bytes, object.length);
            return MemorySegment.ofArray(
                    MemorySegment.ofArray(object).asSlice(begin, end - begin).toArray(ValueLayout.JAVA_BYTE));
        });
    }

    @Override
    public void delete(String name, Lane lane, Callback<String> answer) {
        call(lane, answer, () -> {
            objects.remove(name);
            return name;
        });
    }

    private static void carryOut(Supplier<?> work) {
        var _ = work.get();
    }

    /// Runs an operation with simulated latency and faults. `work` returns null if the object does not exist.
    private <T> void call(Lane lane, Callback<T> answer, Supplier<@Nullable T> work) {
        boolean fails = random.nextDouble() < failureRate;
        boolean isDone = !fails || random.nextBoolean();
        boolean isLate = fails && random.nextInt(3) == 0;
        long takes = 1 + random.nextLong(maxNanos);
        world.after(takes, () -> {
            if (world.nanos() < downUntilNanos) {
                lane.post(() -> answer.failed(new IOException("the archive is down")));
            } else if (!fails) {
                var result = work.get();
                if (result == null) lane.post(() -> answer.failed(new IOException("there is no such object")));
                else lane.post(() -> answer.completed(result));
            } else {
                if (isDone) world.after(isLate ? takes * 3 : 0, () -> carryOut(work));
                lane.post(() -> answer.failed(new IOException("no answer came from the archive")));
            }
        });
    }
}
