// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Runs the steps of one request that reads stored data, so that the lane never waits for the disk.
///
/// ```
/// exchange.steps().run(() -> respond(CachedReads.attempt(() -> finder.find(request, exchange.request()))));
/// ```
///
/// A step that meets a cold read is repeated after the load. The request may also end without its next step, for
/// example after a leader change, so release resources in `Exchange.whenEnded`. Owned by the shard's lane.
public final class RequestSteps {
    /// The maximum number of a shard's requests that wait between two steps.
    public static final Tunable MAX_PAUSED = new Tunable("RequestSteps.MAX_PAUSED", 10_000, 64);

    private static final Tunable ITEMS_PER_STEP = new Tunable("RequestSteps.ITEMS_PER_STEP", 256, 2);
    private static final Tunable PARALLEL_LOADS = new Tunable("RequestSteps.PARALLEL_LOADS", 32, 2);
    private static final long STEP_NANOS = 500_000;

    /// A part of a request. It must be repeatable up to its last read.
    public interface Step {
        void run() throws ColdReadException, IOException;
    }

    /// The request that the steps belong to.
    interface Owner {
        /// Called before the request waits while it keeps `retainedBytes` of results. Returns false if it may
        /// not wait, and has ended.
        boolean pause(long retainedBytes);

        /// Ends the wait that `pause` admitted. Runs `next` under the request's `RequestGuard`, or ends the request
        /// if it cannot continue.
        void resume(long retainedBytes, Runnable next);
    }

    private final ShardContext context;
    private final Owner owner;
    private @Nullable Consumer<IOException> whenUnreadable;
    private ReadPriority priority = ReadPriority.CLIENT;
    private long readAheadBytes;
    private LongSupplier retainedBytes = () -> 0;

    RequestSteps(ShardContext context, Owner owner) {
        this.context = context;
        this.owner = owner;
    }

    /// Declares the heap size of the partial results, which is charged to the memory budget during each wait.
    public RequestSteps retaining(LongSupplier bytes) {
        retainedBytes = bytes;
        return this;
    }

    /// Sets the listener that ends the request after an I/O error. Without one, the error stops the node.
    public RequestSteps whenUnreadable(Consumer<IOException> listener) {
        whenUnreadable = listener;
        return this;
    }

    /// Declares that the request reads sequentially, so that each load also covers the next `bytes`.
    public RequestSteps readAhead(ReadPriority loadPriority, Tunable bytes) {
        priority = loadPriority;
        readAheadBytes = context.tuned(bytes);
        return this;
    }

    /// Runs `step` now, and again after each load that it needs.
    public void run(Step step) {
        job(once(step)).run();
    }

    /// Runs `step` after the lane's other work.
    public void yieldThen(Step step) {
        job(once(step)).wake();
    }

    /// Runs `step` after a delay.
    public void after(long nanos, Step step) {
        long dueNanos = context.clock().nanos() + nanos;
        job(() -> dueNanos - context.clock().nanos() > 0
                        ? new Job.Next.At(dueNanos)
                        : once(step).run())
                .wake();
    }

    private static Job.Step once(Step step) {
        return () -> {
            step.run();
            return Job.Next.DONE;
        };
    }

    private Job job(Job.Step step) {
        var job = Job.in(context.lane(), "reading for a request", priority, step)
                .readingAhead(() -> readAheadBytes)
                .waitingIn(new Pauses());
        return whenUnreadable == null ? job : job.whenUnreadable(whenUnreadable);
    }

    /// Attempts `read` until it succeeds, and passes its result to `then` in the same task.
    public <T> void read(CachedReads.Read<T, IOException> read, Consumer<? super T> then) {
        run(() -> then.accept(CachedReads.attempt(read)));
    }

    /// Attempts `read` for each item until it has succeeded once, and then runs `then`. Items complete in any
    /// order, because cold ones are loaded in parallel. Many items take several tasks.
    public <T> void readEach(Iterable<T> items, CachedReads.ItemRead<T, IOException> read, Step then) {
        readEach(items.iterator(), read, then);
    }

    /// Reads items that are created only when their turn comes.
    public <T> void readEach(Iterator<T> unread, CachedReads.ItemRead<T, IOException> read, Step then) {
        var repeated = new ArrayDeque<T>();
        job(() -> {
                    readSome(repeated, unread, read);
                    if (!repeated.isEmpty() || unread.hasNext()) return Job.Next.MORE;
                    run(then);
                    return Job.Next.DONE;
                })
                .run();
    }

    /// Attempts the items in `repeated` and then new ones, within the limits of a task. Adds cold ones to
    /// `repeated`.
    private <T> void readSome(Queue<T> repeated, Iterator<T> unread, CachedReads.ItemRead<T, IOException> read)
            throws ColdReadException, IOException {
        long begunNanos = context.clock().nanos();
        int loadedCount = repeated.size();
        var misses = new ArrayList<ColdReadException>();
        for (int i = 0; i < context.tuned(ITEMS_PER_STEP) && (i < loadedCount || unread.hasNext()); i++) {
            T item = i < loadedCount ? repeated.remove() : unread.next();
            try {
                CachedReads.attemptStep(() -> read.read(item));
            } catch (ColdReadException cold) {
                misses.add(cold);
                repeated.add(item);
            }
            if (misses.size() == context.tuned(PARALLEL_LOADS)
                    || context.clock().nanos() - begunNanos > STEP_NANOS) break;
        }
        if (!misses.isEmpty()) throw ColdReadException.of(misses);
    }

    /// Reports the waits of one job to the owner, with the results that the request retains meanwhile.
    private final class Pauses implements Job.Waits {
        private long bytes;

        @Override
        public boolean pause() {
            bytes = retainedBytes.getAsLong();
            return owner.pause(bytes);
        }

        @Override
        public void resume(Runnable next) {
            owner.resume(bytes, next);
        }
    }
}
