// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.rounds;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Polls on the calling thread until a condition holds, sleeping for `pause` between checks.
public final class Polling {
    private Polling() {}

    /// Repeated work. `E` is what it may throw.
    public interface Work<E extends Exception> {
        void run() throws E, InterruptedException;
    }

    /// Repeated work with a result.
    public interface Call<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    /// False if it is not so within that time.
    public static <E extends Exception> boolean until(Duration within, Duration pause, Call<Boolean, E> condition)
            throws E, InterruptedException {
        return ask(within, pause, condition, isSo -> isSo);
    }

    /// The first answer that is wanted, or else the last one within that time.
    public static <T, E extends Exception> T ask(
            Duration within, Duration pause, Call<T, E> query, Predicate<T> isWanted) throws E, InterruptedException {
        long deadline = System.nanoTime() + within.toNanos();
        while (true) {
            var answer = query.run();
            if (isWanted.test(answer) || System.nanoTime() - deadline > 0) return answer;
            Thread.sleep(pause);
        }
    }

    /// Tries until it succeeds. Throws what the last try within that time threw.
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

    /// Waits for as long as it takes while `progress` changes: false if it did not for `patience`.
    public static boolean whileMoving(
            Duration patience, Duration pause, LongSupplier progress, BooleanSupplier condition)
            throws InterruptedException {
        long last = progress.getAsLong();
        long changedNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long now = progress.getAsLong();
            if (now != last) changedNanos = System.nanoTime();
            else if (System.nanoTime() - changedNanos > patience.toNanos()) return false;
            last = now;
            Thread.sleep(pause);
        }
        return true;
    }
}
