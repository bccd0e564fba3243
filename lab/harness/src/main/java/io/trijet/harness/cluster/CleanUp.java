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

    /// Registers `work` as a shutdown hook whose thread is called `name`. `work` may run twice if the process exits
    /// during `close`.
    public static CleanUp of(String name, Runnable work) {
        var cleanUp = new CleanUp(name, work);
        Runtime.getRuntime().addShutdownHook(cleanUp.atExit);
        return cleanUp;
    }

    @Override
    public void close() {
        runUninterruptibly();
        try {
            // Remove the hook last: if the process is terminated during the cleanup, the hook finishes it.
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
    }

    /// Runs the action on a separate thread, so that it cannot be interrupted, and waits for it to finish.
    private void runUninterruptibly() {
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
