// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lets a lane read files without waiting for the disk.
///
/// ```
/// Job.in(scope, "reading a record", ReadPriority.CLIENT, () -> {
///     respond(CachedReads.attempt(() -> log.read(record, position, length)));
///     return DONE;
/// }).run();
/// ```
///
/// Within an attempt, opening or reading a file that is not in the page cache aborts the attempt, and the `Job` loads
/// it. The I/O threads only fill the page cache; the lane repeats the read itself, so it cannot race with a
/// truncation or a deletion. Outside an attempt a cold read blocks, which the simulator reports as a fault.
public final class CachedReads {
    private static final ScopedValue<Mode> MODE = ScopedValue.newInstance();
    private static final ScopedValue.Carrier ABORTING = ScopedValue.where(MODE, Mode.ABORT);
    private static final ScopedValue.Carrier BLOCKING = ScopedValue.where(MODE, Mode.BLOCK);

    private CachedReads() {}

    /// What a `Disk` does about a cold read.
    public enum Mode {
        /// It throws the result of `miss`.
        ABORT,
        /// It waits, as the caller has allowed.
        BLOCK,
        /// It waits, although a lane should not.
        UNDECLARED
    }

    /// Code that reads files. It can be aborted at any read, so it must be repeatable: it does not write, append or
    /// respond, changes state only after the reads that the change needs, and releases resources in `finally`.
    public interface Read<T extends @Nullable Object, E extends Exception> extends ScopedValue.CallableOp<T, E> {}

    /// A `Read` without a result.
    public interface Step<E extends Exception> {
        void run() throws E;
    }

    /// A `Read` of one of several independent items.
    public interface ItemRead<T, E extends Exception> {
        void read(T item) throws E;
    }

    /// Returns the result of `read` if all that it reads is in the page cache.
    public static <T extends @Nullable Object, E extends Exception> T attempt(Read<T, E> read)
            throws E, ColdReadException {
        try {
            return ABORTING.call(read);
        } catch (Miss miss) {
            throw new ColdReadException(List.of(miss.range));
        }
    }

    /// Runs `step` like `attempt`.
    public static <E extends Exception> void attemptStep(Step<E> step) throws E, ColdReadException {
        attempt(asRead(step));
    }

    /// Returns the result of `read` like `attempt`. If it is cold, the load also covers the items that the caller
    /// will read next, so that a reader that must keep an order still loads in parallel.
    public static <T extends @Nullable Object, I, E extends Exception> T attemptAhead(
            Read<T, E> read, Supplier<Stream<I>> next, ColdReadException.Probe<I, E> probe)
            throws E, ColdReadException {
        try {
            return attempt(read);
        } catch (ColdReadException cold) {
            throw cold.including(next.get(), probe);
        }
    }

    /// Returns the result of `read`, or empty if its data is not cached. Nothing is loaded.
    public static <T, E extends Exception> Optional<T> ifCached(Read<T, E> read) throws E {
        try {
            return Optional.of(attempt(read));
        } catch (ColdReadException _) {
            return Optional.empty();
        }
    }

    /// Returns true if `step` ran to its end, and false if its data is not cached. Nothing is loaded.
    public static <E extends Exception> boolean runsIfCached(Step<E> step) throws E {
        return ifCached(asRead(step)).isPresent();
    }

    /// Lets `read` add to the empty list `results` up to its first cold read. Throws only if it has added nothing.
    public static <T, E extends Exception> void attemptSome(List<T> results, ItemRead<List<T>, E> read)
            throws E, ColdReadException {
        try {
            attemptStep(() -> read.read(results));
        } catch (ColdReadException cold) {
            if (results.isEmpty()) throw cold;
        }
    }

    /// Attempts every item like `attemptEach`, but the load waits only for the first half of the cold ones. The
    /// others keep the disk busy while the caller works on those.
    public static <T, E extends Exception> void attemptOverlapping(Iterable<? extends T> items, ItemRead<T, E> read)
            throws E, ColdReadException {
        try {
            attemptEach(items, read);
        } catch (ColdReadException cold) {
            throw cold.awaitingFirstHalf();
        }
    }

    /// Attempts every item, even after a cold one, so that one exception loads all of them in parallel.
    public static <T, E extends Exception> void attemptEach(Iterable<? extends T> items, ItemRead<T, E> read)
            throws E, ColdReadException {
        var misses = new ArrayList<ColdReadException>();
        for (T item : items) {
            try {
                attemptStep(() -> read.read(item));
            } catch (ColdReadException cold) {
                misses.add(cold);
            }
        }
        if (!misses.isEmpty()) throw ColdReadException.of(misses);
    }

    /// Runs `step` in the caller's mode. If it aborts an attempt, the load reads at least `bytes` ahead.
    public static <E extends Exception> void withReadAhead(long bytes, Step<E> step) throws E {
        try {
            step.run();
        } catch (Miss miss) {
            throw miss.withReadAhead(bytes);
        }
    }

    /// Returns the result of `read`, which may wait for the disk. Use it only while the event loop serves nobody,
    /// or for a rare step that needs a blocking fsync anyway.
    public static <T extends @Nullable Object, E extends Exception> T blocking(Read<T, E> read) throws E {
        return BLOCKING.call(read);
    }

    /// Runs `step` like `blocking`.
    public static <E extends Exception> void blockingStep(Step<E> step) throws E {
        blocking(asRead(step));
    }

    private static <E extends Exception> Read<Boolean, E> asRead(Step<E> step) {
        return () -> {
            step.run();
            return true;
        };
    }

    /// Returns the mode of the calling code, for implementations of `Disk`.
    public static Mode mode() {
        return MODE.orElse(Mode.UNDECLARED);
    }

    /// Returns the exception with which a `Disk` aborts the current attempt. It is unchecked, so that it passes the
    /// code that treats an `IOException` as damage.
    public static RuntimeException miss(ColdRange range) {
        assert mode() == Mode.ABORT : "no attempt to abort";
        return new Miss(range);
    }

    private static final class Miss extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient ColdRange range;

        Miss(ColdRange range) {
            super("not in the page cache", null, false, false);
            this.range = range;
        }

        Miss withReadAhead(long minBytes) {
            return new Miss(
                    (priority, bytes, lane, loaded) -> range.load(priority, Math.max(minBytes, bytes), lane, loaded));
        }
    }
}
