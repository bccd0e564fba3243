// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.rounds;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Polls on the calling thread until a condition holds, sleeping for `pause` between checks.
public final class Polling {
    private Polling() {}

    /// An action that can be retried, and that may throw an exception of type `E`.
    public interface Work<E extends Exception> {
        void run() throws E, InterruptedException;
    }

    /// An action that returns a result and can be called repeatedly.
    public interface Call<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    /// Polls until `condition` holds. Returns false on timeout.
    public static <E extends Exception> boolean until(Duration within, Duration pause, Call<Boolean, E> condition)
            throws E, InterruptedException {
        return poll(within, pause, condition, isSo -> isSo);
    }

    /// Repeats `query` until its result satisfies `isWanted`, and returns that result. Returns the last result on
    /// timeout.
    public static <T, E extends Exception> T poll(
            Duration within, Duration pause, Call<T, E> query, Predicate<T> isWanted) throws E, InterruptedException {
        long deadline = System.nanoTime() + within.toNanos();
        while (true) {
            var answer = query.run();
            if (isWanted.test(answer) || System.nanoTime() - deadline > 0) return answer;
            Thread.sleep(pause);
        }
    }

    /// Retries `attempt` while it throws a checked exception. On timeout, throws the last attempt's exception.
    public static <E extends Exception> void retry(Duration within, Duration pause, Work<E> attempt)
            throws E, InterruptedException {
        long deadline = System.nanoTime() + within.toNanos();
        while (true) {
            try {
                attempt.run();
                return;
            } catch (InterruptedException | RuntimeException e) {
                throw e;
            } catch (Exception e) {
                if (System.nanoTime() - deadline > 0) throw e;
            }
            Thread.sleep(pause);
        }
    }

    /// Polls until `condition` holds. Returns false if `progress` stays unchanged for longer than the timeout.
    public static boolean whileProgressing(
            Duration stallTimeout, Duration pause, LongSupplier progress, BooleanSupplier condition)
            throws InterruptedException {
        long last = progress.getAsLong();
        long changedNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long now = progress.getAsLong();
            if (now != last) changedNanos = System.nanoTime();
            else if (System.nanoTime() - changedNanos > stallTimeout.toNanos()) return false;
            last = now;
            Thread.sleep(pause);
        }
        return true;
    }
}
