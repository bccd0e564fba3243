// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

/// A cleanup action that runs on `close` or at process exit, including Ctrl-C. An interrupt of the closing thread, as
/// when a command is cancelled, is deferred until the action has finished.
public final class CleanUp implements AutoCloseable {
    private final Runnable work;
    private final Thread atExit;

    private CleanUp(String name, Runnable work) {
        this.work = work;
        this.atExit = new Thread(work, name);
    }

    /// `work` may be done twice where the process ends meanwhile. `name` is that of its thread.
    public static CleanUp of(String name, Runnable work) {
        var cleanUp = new CleanUp(name, work);
        Runtime.getRuntime().addShutdownHook(cleanUp.atExit);
        return cleanUp;
    }

    @Override
    public void close() {
        runToItsEnd();
        try {
            // Only now: this process may be ended meanwhile, and the rest is done there.
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // It is ending.
        }
    }

    /// On a thread of its own, which nobody interrupts.
    private void runToItsEnd() {
        var worker = new Thread(work, atExit.getName());
        worker.start();
        boolean isInterrupted = false;
        while (worker.isAlive()) {
            try {
                worker.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) Thread.currentThread().interrupt();
    }
}
