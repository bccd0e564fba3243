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
    private static final long FAILURE_BACKOFF_MILLIS = 1_000;

    private final Sending sending;
    private final Consumer<String> trouble;
    private final Thread thread;
    private Options options = Options.NONE;
    private Optional<Sender> activeSender = Optional.empty();
    private boolean isSending;
    private int pauses;
    private boolean isClosed;

    /// The requested traffic: messages per second (0 for none), and their size in bytes.
    public record Options(int perSecond, int size) {
        static final Options NONE = new Options(0, 0);
    }

    /// Sends messages until it is stopped, and records the acknowledged ones in the ledger file.
    public interface Sending {
        /// Creates a sender, passes it to `begun`, and then sends until the sender is stopped. Throws a
        /// `LabProblem` if nothing more can be sent.
        void send(Sender.Order order, Consumer<Sender> begun) throws IOException, InterruptedException;
    }

    private Traffic(Sending sending, Consumer<String> trouble) {
        this.sending = sending;
        this.trouble = trouble;
        this.thread = Thread.ofVirtual().name("traffic").unstarted(this::run);
    }

    /// Starts the traffic thread, initially idle. `trouble` receives a message if an error stops the traffic.
    public static Traffic start(Sending sending, Consumer<String> trouble) {
        var traffic = new Traffic(sending, trouble);
        traffic.thread.start();
        return traffic;
    }

    /// Changes the rate and message size, ending the current run.
    public synchronized void set(Options wanted) {
        options = wanted;
        stopRun();
    }

    public synchronized Options options() {
        return options;
    }

    /// Suspends the background traffic until a matching `resume`; calls may nest. Does not wait for the sends in
    /// flight, and returns true if there may still be some.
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
        activeSender.ifPresent(Sender::stop);
        notifyAll();
    }

    private void run() {
        try {
            for (var next = awaitOptions(); next.isPresent(); next = awaitOptions()) send(next.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits until traffic is requested and not paused, and returns its options; empty after `close`.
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
            backOff();
        } finally {
            ended();
        }
    }

    /// Registers the run's sender. Stops it at once if the traffic was paused, changed or closed while the run was
    /// starting.
    private synchronized void begun(Sender sender, Options wanted) {
        activeSender = Optional.of(sender);
        if (isClosed || pauses > 0 || !options.equals(wanted)) sender.stop();
    }

    private synchronized void ended() {
        activeSender = Optional.empty();
        isSending = false;
    }

    /// Backs off after a failure, because an immediate retry would fail again.
    private synchronized void backOff() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FAILURE_BACKOFF_MILLIS);
        while (!isClosed && deadline - System.nanoTime() > 0)
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }

    /// Stops the traffic, and waits for the sends in flight to complete.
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
