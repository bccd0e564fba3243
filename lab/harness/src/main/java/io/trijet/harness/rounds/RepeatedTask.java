// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.rounds;

import java.time.Duration;

/// Runs a task repeatedly on its own thread until it is closed.
public final class RepeatedTask implements AutoCloseable {
    private final Thread thread;

    /// One run of the task. An interrupt ends the current run and cancels all later ones.
    public interface Round {
        void go() throws InterruptedException;
    }

    private RepeatedTask(String name, Round each) {
        this.thread = Thread.ofVirtual().name(name).unstarted(() -> run(each));
    }

    /// Creates a task that sleeps after each run.
    public static RepeatedTask withFixedDelay(Duration delay, String name, Round round) {
        return new RepeatedTask(name, () -> {
            round.go();
            Thread.sleep(delay);
        });
    }

    /// Creates a task that sleeps before each run, including the first.
    public static RepeatedTask after(Duration delay, String name, Round round) {
        return new RepeatedTask(name, () -> {
            Thread.sleep(delay);
            round.go();
        });
    }

    private static void run(Round each) {
        try {
            while (true) each.go();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public void start() {
        thread.start();
    }

    /// Interrupts the task and waits for its thread to exit.
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
