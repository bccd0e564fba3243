// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.harness.evidence.SentMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Threads that send continuously, each one message at a time. Started and stopped by one thread.
public final class SendingThreads {
    /// The backoff after a failed send; a real application would not retry in a tight loop either.
    private static final Duration FAILURE_BACKOFF = Duration.ofMillis(20);

    private final Duration pause;
    private final Duration pauseAfterFailure;
    private final Consumer<SentMessage> record;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isStopped;

    /// Sends the message with the given sequence number.
    public interface Turn {
        SentMessage take(int number) throws InterruptedException;
    }

    /// Sends the message with the given sequence number, or returns empty if there are no more messages.
    public interface LimitedTurn {
        Optional<SentMessage> take(int number) throws InterruptedException;
    }

    /// Creates a set of threads that sleep for `pause` after each acknowledged message. `record` receives each
    /// send's outcome on the sending thread.
    public SendingThreads(Duration pause, Consumer<SentMessage> record) {
        this(pause, FAILURE_BACKOFF, record);
    }

    public SendingThreads(Duration pause, Duration pauseAfterFailure, Consumer<SentMessage> record) {
        this.pause = pause;
        this.pauseAfterFailure = pauseAfterFailure;
        this.record = record;
    }

    public void launch(String name, Turn turn) {
        launchLimited(name, number -> Optional.of(turn.take(number)));
    }

    public void launchLimited(String name, LimitedTurn turn) {
        threads.add(Thread.ofPlatform().name(name).daemon(true).start(() -> {
            try {
                for (int number = 0; !isStopped; number++) {
                    var one = turn.take(number);
                    if (one.isEmpty()) return;
                    record.accept(one.get());
                    var rest = one.get().isAcknowledged() ? pause : pauseAfterFailure;
                    if (rest.isPositive()) Thread.sleep(rest);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    /// Returns whether all sending threads have exited.
    public boolean areDone() {
        return threads.stream().noneMatch(Thread::isAlive);
    }

    /// Stops the threads, and waits for the sends in flight to complete or time out.
    public void stop() throws InterruptedException {
        isStopped = true;
        for (var thread : threads) thread.join();
    }

    public void interrupt() {
        isStopped = true;
        for (var thread : threads) thread.interrupt();
    }
}
