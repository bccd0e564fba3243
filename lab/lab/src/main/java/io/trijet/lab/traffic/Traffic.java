// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.traffic;

import io.trijet.lab.http.LabProblem;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Continuous sends at a steady, adjustable rate, standing in for an application that uses the cluster.
///
/// A dedicated thread sends in consecutive runs. A run ends when the rate changes, or when another caller needs the
/// ledger to stay unchanged. The requested state and the active sender are guarded by this object's monitor.
public final class Traffic implements AutoCloseable {
    public static final int MAXIMUM_PER_SECOND = 5_000;

    private static final Duration AS_LONG_AS_IT_TAKES = Duration.ofDays(365);
    private static final long RESTS_AFTER_FAILURE_MILLIS = 1_000;

    private final Sending sending;
    private final Consumer<String> trouble;
    private final Thread thread;
    private Options options = Options.NONE;
    private Optional<Sender> atWork = Optional.empty();
    private boolean isSending;
    private int pauses;
    private boolean isClosed;

    /// Requested traffic: messages a second, and the length of each. None at all: 0.
    public record Options(int perSecond, int size) {
        static final Options NONE = new Options(0, 0);
    }

    /// One run of sends whose acknowledgements go into the ledger.
    public interface Sending {
        /// Passes the sender to `begun` before it starts, and returns when that sender is stopped. A
        /// `LabProblem` means that nothing more can be sent.
        void send(Sender.Order order, Consumer<Sender> begun) throws IOException, InterruptedException;
    }

    private Traffic(Sending sending, Consumer<String> trouble) {
        this.sending = sending;
        this.trouble = trouble;
        this.thread = Thread.ofVirtual().name("traffic").unstarted(this::run);
    }

    /// Does not send yet. `trouble` receives a message if the traffic has to stop by itself.
    public static Traffic start(Sending sending, Consumer<String> trouble) {
        var traffic = new Traffic(sending, trouble);
        traffic.thread.start();
        return traffic;
    }

    /// From now on.
    public synchronized void set(Options wanted) {
        options = wanted;
        stopRun();
    }

    public synchronized Options options() {
        return options;
    }

    /// The ledger is to stand still until `resume`, as often as this was called. Returns at once: the run ends when
    /// what it sent last is answered. True if there is such a run, or was one that somebody ended just before.
    public synchronized boolean pause() {
        pauses++;
        stopRun();
        return isSending;
    }

    public synchronized void resume() {
        pauses--;
        notifyAll();
    }

    private void stopRun() {
        atWork.ifPresent(Sender::stop);
        notifyAll();
    }

    private void run() {
        try {
            for (var next = awaitOptions(); next.isPresent(); next = awaitOptions()) send(next.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Empty once it is closed.
    private synchronized Optional<Options> awaitOptions() throws InterruptedException {
        while (!isClosed && (options.perSecond() == 0 || pauses > 0)) wait();
        isSending = !isClosed;
        return isClosed ? Optional.empty() : Optional.of(options);
    }

    private void send(Options wanted) throws InterruptedException {
        var order = new Sender.Order(Integer.MAX_VALUE, wanted.size(), wanted.perSecond(), AS_LONG_AS_IT_TAKES);
        try {
            sending.send(order, sender -> begun(sender, wanted));
        } catch (LabProblem e) {
            set(Options.NONE);
            trouble.accept("The traffic stopped: " + e.detail() + ".");
        } catch (IOException e) {
            rest();
        } finally {
            ended();
        }
    }

    /// Between the decision to send and now somebody may have changed their mind.
    private synchronized void begun(Sender sender, Options wanted) {
        atWork = Optional.of(sender);
        if (isClosed || pauses > 0 || !options.equals(wanted)) sender.stop();
    }

    private synchronized void ended() {
        atWork = Optional.empty();
        isSending = false;
    }

    /// What failed now fails again if it is tried at once.
    private synchronized void rest() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RESTS_AFTER_FAILURE_MILLIS);
        while (!isClosed && deadline - System.nanoTime() > 0)
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }

    /// Ends when what was sent last is answered.
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            stopRun();
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
