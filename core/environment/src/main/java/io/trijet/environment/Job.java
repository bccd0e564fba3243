// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Work that takes many tasks of a lane: the job repeats one step until that reports `DONE`, and loads, yields or
/// sleeps in between.
///
/// ```
/// var copying = Job.in(term, "copying timers", BACKGROUND, () -> copySome() ? MORE : DONE);
/// copying.wake();
/// ```
///
/// A step that meets a cold read is repeated after the load. Anything may happen between two steps, such as a
/// truncation or a deletion, so each one checks its preconditions again. None runs after the scope has closed or the
/// job was cancelled. A job that is done can be woken again, and never has two steps pending. Owned by the scope's
/// lane.
public final class Job {
    /// A part of a job that takes well under a millisecond. It must be repeatable up to its last read.
    public interface Step {
        Next run() throws ColdReadException, IOException;
    }

    /// What follows a step.
    public sealed interface Next {
        /// Nothing, until the job is woken.
        Next DONE = new Done();
        /// Another step, after the lane's other work.
        Next MORE = new More();

        record Done() implements Next {}

        record More() implements Next {}

        /// Another step at `deadlineNanos` of the environment's clock, or when the job is woken before.
        record At(long deadlineNanos) implements Next {}
    }

    /// An owner that admits each wait between two steps, such as a request that must be charged while it waits.
    public interface Waits {
        /// Returns false if the job may not wait, which ends it.
        boolean pause();

        /// Ends the wait, and runs `next` if the job may continue. Not called after a cancellation.
        void resume(Runnable next);
    }

    private final Supplier<Scope> scopes;
    private final String name;
    private final Step step;
    private Supplier<ReadPriority> priority;
    private LongSupplier readAheadBytes = () -> 0;
    private @Nullable Consumer<IOException> whenUnreadable;
    private @Nullable Waits waits;

    /// The scope in which the job was last started.
    private Scope scope;

    /// The wait for the next step; null if there is none.
    private @Nullable Wait pending;

    private boolean isInStep;
    private boolean isWokenInStep;
    private boolean isCancelledInStep;

    private Job(Supplier<Scope> scopes, String name, ReadPriority priority, Step step) {
        this.scopes = scopes;
        this.scope = scopes.get();
        this.name = name;
        this.priority = () -> priority;
        this.step = step;
    }

    /// Returns an idle job. `name` describes it in the error after a failed read.
    public static Job in(Scope scope, String name, ReadPriority priority, Step step) {
        return new Job(() -> scope, name, priority, step);
    }

    /// Returns an idle job that runs in whichever scope is current when it is woken, such as that of each term. The
    /// scope before must have closed by then.
    public static Job inEach(Supplier<Scope> scopes, String name, ReadPriority priority, Step step) {
        return new Job(scopes, name, priority, step);
    }

    /// Returns an idle job that attempts `read` until it succeeds, and passes the result on in the same task.
    public static <T extends @Nullable Object> Job reading(
            Scope scope, String name, ReadPriority priority, CachedReads.Read<T, IOException> read, Consumer<T> then) {
        return in(scope, name, priority, () -> {
            then.accept(CachedReads.attempt(read));
            return Next.DONE;
        });
    }

    /// Returns the result of `read` if its data is cached. Otherwise starts to load that for a later call.
    public static <T, E extends Exception> Optional<T> readOrPrefetch(
            Lane lane, ReadPriority priority, CachedReads.Read<T, E> read) throws E {
        try {
            return Optional.of(CachedReads.attempt(read));
        } catch (ColdReadException cold) {
            cold.load(lane, priority, 0, () -> {});
            return Optional.empty();
        }
    }

    /// Declares that the job reads sequentially, so that each load also covers the next `bytes`.
    public Job readingAhead(LongSupplier bytes) {
        readAheadBytes = bytes;
        return this;
    }

    /// Has `current` choose the priority of each load.
    public Job prioritizedBy(Supplier<ReadPriority> current) {
        priority = current;
        return this;
    }

    /// Sets the listener for an I/O error, which ends the job. Without one, the error stops the node.
    public Job whenUnreadable(Consumer<IOException> listener) {
        whenUnreadable = listener;
        return this;
    }

    /// Has `guard` run each step that follows a wait.
    public Job guardedBy(Executor guard) {
        return waitingIn(new Waits() {
            @Override
            public boolean pause() {
                return true;
            }

            @Override
            public void resume(Runnable next) {
                guard.execute(next);
            }
        });
    }

    public Job waitingIn(Waits owner) {
        waits = owner;
        return this;
    }

    /// Returns whether a step is running, or waits for a load, its turn or its time.
    public boolean isActive() {
        return scope.isOpen() && (pending != null || (isInStep && !isCancelledInStep));
    }

    /// Returns whether the next step waits for a load, its turn or its time.
    public boolean isWaiting() {
        return scope.isOpen() && pending != null;
    }

    /// Runs a step now if the job is idle, and otherwise acts like `wake`.
    public void run() {
        if (needsStep()) runStep();
    }

    /// Makes sure that a step begins after this call, in a later task.
    public void wake() {
        if (needsStep()) proceed(Next.MORE);
    }

    /// Returns the result of `read` if its data is cached. Otherwise a step follows once that data has been loaded, or
    /// at the end of a wait that has begun before, so that one load is in progress at most.
    ///
    /// This suits an event that must take effect in its own task and order, such as a member's message. The step
    /// then handles the latest such event again.
    public <T, E extends Exception> Optional<T> readOrLoad(CachedReads.Read<T, E> read) throws E {
        try {
            return Optional.of(CachedReads.attempt(read));
        } catch (ColdReadException cold) {
            if (isInStep ? pending == null : needsStep()) load(cold);
            return Optional.empty();
        }
    }

    /// Drops the pending step, or whatever the running one returns.
    public void cancel() {
        if (pending != null && pending.sleep != null) pending.sleep.cancel();
        pending = null;
        isWokenInStep = false;
        isCancelledInStep = isInStep;
    }

    /// Ends a sleep, and returns false if a step will follow anyway or must not.
    private boolean needsStep() {
        if (!scope.isOpen()) {
            cancel();
            scope = scopes.get();
        }
        if (isInStep) isWokenInStep = true;
        else if (pending != null && pending.sleep != null) pending.endEarly(pending.sleep);
        return scope.isOpen() && !isInStep && pending == null;
    }

    private void runStep() {
        Next next = Next.DONE;
        ColdReadException miss = null;
        isInStep = true;
        isWokenInStep = false;
        isCancelledInStep = false;
        try {
            next = step.run();
        } catch (ColdReadException cold) {
            miss = cold;
        } catch (IOException e) {
            if (whenUnreadable == null) throw new UncheckedIOException(name, e);
            whenUnreadable.accept(e);
        } finally {
            isInStep = false;
        }
        // The step has called `readOrLoad`.
        if (pending != null) return;
        if (miss != null && !isCancelledInStep) load(miss);
        else if (isWokenInStep) proceed(Next.MORE);
        else if (!isCancelledInStep) proceed(next);
    }

    private void load(ColdReadException miss) {
        pause().ifPresent(wait -> miss.load(scope, priority.get(), readAheadBytes.getAsLong(), wait));
    }

    private void proceed(Next next) {
        switch (next) {
            case Next.Done _ -> {}
            case Next.More _ -> pause().ifPresent(scope::yieldThen);
            case Next.At(long nanos) -> pause().ifPresent(wait -> wait.sleep = scope.at(nanos, wait));
        }
    }

    private Optional<Wait> pause() {
        if (!scope.isOpen() || (waits != null && !waits.pause())) return Optional.empty();
        pending = new Wait();
        return Optional.of(pending);
    }

    private final class Wait implements Runnable {
        /// The timer, if the job sleeps.
        private Lane.@Nullable Timer sleep;

        void endEarly(Lane.Timer timer) {
            timer.cancel();
            sleep = null;
            scope.yieldThen(this);
        }

        @Override
        public void run() {
            if (pending != this) return;
            pending = null;
            if (waits == null) runStep();
            else waits.resume(Job.this::runStep);
        }
    }
}
