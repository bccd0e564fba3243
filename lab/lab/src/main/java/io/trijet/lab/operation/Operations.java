// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import io.trijet.lab.http.LabProblem;
import io.trijet.lab.operation.Operation.State;
import io.trijet.lab.operation.Operation.Work;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// All operations of a lab. A bounded number run at once, each on its own thread, and the most recently finished are
/// retained. Thread-safe.
public final class Operations {
    public static final int MAXIMUM_RUNNING = 8;
    public static final int KEPT = 64;

    private final Consumer<Operation> listener;
    private final Map<String, Task> tasks = new LinkedHashMap<>();
    private long started;

    /// One operation and its thread. All mutable state is guarded by the task's monitor.
    private final class Task implements Work.Progress {
        final CountDownLatch ended = new CountDownLatch(1);
        final Thread thread;
        private final String id;
        private final String kind;
        private final long startedMillis = System.currentTimeMillis();
        private State state = State.RUNNING;
        private String text;
        private @Nullable Integer percent;
        private @Nullable Long endedMillis;
        private @Nullable Object result;
        private Optional<LabProblem> problem = Optional.empty();
        private Optional<Runnable> canceller = Optional.empty();
        private Optional<IntSupplier> gauge = Optional.empty();
        private boolean isCancelled;

        Task(String id, String kind, String text, Work work) {
            this.id = id;
            this.kind = kind;
            this.text = text;
            thread = Thread.ofVirtual().name(kind + "-" + id).unstarted(() -> run(work));
        }

        private void run(Work work) {
            listener.accept(now());
            try {
                end(work.run(this), Optional.empty());
            } catch (Exception e) { // Any failure must reach the waiting caller.
                end(null, isCancelled() ? Optional.empty() : Optional.of(LabProblem.of(e)));
            } finally {
                ended.countDown();
            }
        }

        private void end(@Nullable Object outcome, Optional<LabProblem> why) {
            synchronized (this) {
                state = isCancelled ? State.CANCELLED : why.isPresent() ? State.FAILED : State.DONE;
                if (state == State.DONE) percent = 100;
                text = why.map(LabProblem::detail).orElse(text);
                endedMillis = System.currentTimeMillis();
                result = outcome;
                problem = why;
            }
            listener.accept(now());
        }

        synchronized Operation now() {
            var trouble = problem.map(why -> new Operation.Trouble(why.status(), why.detail(), why.hint()));
            return new Operation(
                    id, kind, state, percent, text, startedMillis, endedMillis, result, trouble.orElse(null));
        }

        synchronized boolean isRunning() {
            return state == State.RUNNING;
        }

        private synchronized boolean isCancelled() {
            return isCancelled;
        }

        synchronized Optional<LabProblem> problem() {
            return problem;
        }

        @Override
        public synchronized void measuredBy(IntSupplier how) {
            gauge = Optional.of(how);
        }

        @Override
        public void report(String what) {
            synchronized (this) {
                text = what;
            }
            listener.accept(now());
        }

        /// Reports the progress if it has changed.
        void measure() {
            synchronized (this) {
                if (!isRunning() || gauge.isEmpty()) return;
                int measured = Math.clamp(gauge.get().getAsInt(), 0, 100);
                if (Objects.equals(percent, measured)) return;
                percent = measured;
            }
            listener.accept(now());
        }

        @Override
        public void onCancel(Runnable how) {
            synchronized (this) {
                canceller = Optional.of(how);
                if (!isCancelled) return;
            }
            how.run();
        }

        void cancel() {
            Runnable how;
            synchronized (this) {
                if (isCancelled || !isRunning()) return;
                isCancelled = true;
                how = canceller.orElse(thread::interrupt);
            }
            how.run();
        }
    }

    /// Creates an empty registry. `listener` receives every change of every operation.
    public Operations(Consumer<Operation> listener) {
        this.listener = listener;
    }

    /// Starts an operation. Throws `LabProblem` if too many are running.
    public Operation start(String kind, String text, Work work) {
        var task = begin(kind, text, work);
        task.thread.start();
        return task.now();
    }

    private synchronized Task begin(String kind, String text, Work work) {
        long running = tasks.values().stream().filter(task -> task.isRunning()).count();
        if (running >= MAXIMUM_RUNNING) {
            throw new LabProblem(
                    429,
                    running + " operations are running, which is the limit",
                    "wait for one to finish, or cancel it: DELETE /v1/operations/{id}");
        }
        forget();
        var id = Long.toString(++started);
        var task = new Task(id, kind, text, work);
        tasks.put(id, task);
        return task;
    }

    /// Evicts the oldest finished operations to make room for a new one.
    private void forget() {
        var all = tasks.entrySet().iterator();
        while (tasks.size() >= KEPT && all.hasNext()) {
            if (!all.next().getValue().isRunning()) all.remove();
        }
    }

    /// Polls the progress of all running operations.
    public void measure() {
        for (var task : copy()) task.measure();
    }

    public Operation get(String id) {
        return task(id).now();
    }

    private synchronized Task task(String id) {
        var task = tasks.get(id);
        if (task == null) throw new LabProblem(404, "unknown operation " + id, "only the last " + KEPT + " are kept");
        return task;
    }

    /// Returns the running and the retained finished operations, oldest first.
    public List<Operation> all() {
        return copy().stream().map(Task::now).toList();
    }

    private synchronized List<Task> copy() {
        return List.copyOf(tasks.values());
    }

    /// Requests the operation's cancellation. Has no effect if it has finished.
    public Operation cancel(String id) {
        var task = task(id);
        task.cancel();
        return task.now();
    }

    /// Waits until the operation finishes or the timeout expires, and returns its state. Throws the operation's
    /// `LabProblem` if it failed.
    public Operation await(String id, Duration timeout) throws InterruptedException {
        var task = task(id);
        boolean hasEnded = task.ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (hasEnded && task.problem().isPresent()) throw task.problem().get();
        return task.now();
    }
}
