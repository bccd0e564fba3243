// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.race;

import org.jetbrains.lincheck.Lincheck;

/// Runs a scenario under Lincheck's model checker, which switches between its threads at accesses to shared memory.
///
/// A scenario is deterministic, creates all of its mutable state, and passes it to `shared`. A failure prints the
/// interleaving that causes it. Lincheck does not switch threads directly before `AtomicReference.updateAndGet`.
public final class Interleavings {
    private static final int MAX_COUNT = Integer.getInteger("interleavings", 1000);

    private static final Object[] PUBLISHED = new Object[1];

    private Interleavings() {}

    /// Marks an object, and all that it refers to, as reachable from several threads. Lincheck does not follow
    /// what a lambda has captured, and never switches threads at a field of an object that it takes for local.
    public static <T> T shared(T object) {
        PUBLISHED[0] = object;
        return object;
    }

    /// Runs the scenario once per interleaving, beginning with those that have the fewest thread switches.
    public static void explore(Runnable scenario) {
        Lincheck.runConcurrentTest(MAX_COUNT, scenario);
    }

    /// Runs each task on its own thread, waits for all of them, and throws the first failure.
    public static void concurrently(Runnable... tasks) {
        var threads = new Thread[tasks.length];
        var failures = new Throwable[tasks.length];
        for (int i = 0; i < tasks.length; i++) {
            int number = i;
            threads[i] = new Thread(() -> {
                try {
                    tasks[number].run();
                } catch (RuntimeException | AssertionError e) {
                    failures[number] = e;
                }
            });
        }
        for (var thread : threads) thread.start();
        for (var thread : threads) join(thread);
        for (var failure : failures) if (failure != null) throw new AssertionError(failure.toString(), failure);
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted while a scenario ran", e);
        }
    }

    /// Fails the scenario if the values differ. AssertJ is avoided, because Lincheck would instrument it too.
    public static void check(String what, Object actual, Object expected) {
        if (!actual.equals(expected)) throw new AssertionError(what + ": expected " + expected + ", but was " + actual);
    }
}
