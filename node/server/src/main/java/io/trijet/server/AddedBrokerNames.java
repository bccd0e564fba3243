// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import io.trijet.broker.node.ShardOpener;
import io.trijet.broker.node.ShardOpener.MissingShard;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Opens the broker names that are added to the cluster while this node runs: first the port, then the log. The other
/// nodes are notified only when both are open. Owned by a dedicated thread, which starts on demand.
final class AddedBrokerNames implements AutoCloseable {
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);
    private static final Duration STOP = Duration.ofSeconds(2);

    private final Consumer<Throwable> whenFailed;
    private final ScheduledThreadPoolExecutor worker = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("new-broker-names").daemon().factory());
    private boolean isWaiting;

    /// The steps that the process performs for a new shard, other than opening its log.
    interface Host {
        /// Opens the shard's client ports. Called again after a failure.
        void listen(MissingShard shard) throws IOException;

        /// Called once the node serves the shard.
        void served(MissingShard shard);
    }

    AddedBrokerNames(Consumer<Throwable> whenFailed) {
        this.whenFailed = whenFailed;
        worker.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    void start(ShardOpener opener, Host host) {
        opener.onDue(() -> after(Duration.ZERO, () -> openNext(opener, host)));
    }

    private void openNext(ShardOpener opener, Host host) {
        var next = opener.next();
        if (isWaiting || next.isEmpty()) return;
        try {
            host.listen(next.get());
            opener.open(next.get(), shard -> after(Duration.ZERO, () -> host.served(shard)));
        } catch (IOException e) {
            opener.reportFailure(next.get(), String.valueOf(e.getMessage()));
            isWaiting = true;
            after(RETRY_BACKOFF, () -> {
                isWaiting = false;
                openNext(opener, host);
            });
        }
    }

    private void after(Duration pause, Runnable task) {
        try {
            var _ = worker.schedule(() -> run(task), pause.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The node is being stopped.
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | AssertionError e) {
            if (!worker.isShutdown()) whenFailed.accept(e);
        }
    }

    /// Stops the worker, waiting briefly for a log that is being formatted. If formatting does not finish, the next
    /// start repeats it.
    @Override
    public void close() {
        worker.shutdown();
        try {
            var _ = worker.awaitTermination(STOP.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
