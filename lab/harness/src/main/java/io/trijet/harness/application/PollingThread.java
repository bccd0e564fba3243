// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.application;

import io.trijet.harness.ledger.ClientRole;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// The loop of a consumer that asks for its messages instead of having a listener. Thread-safe.
final class PollingThread {
    private static final Duration ERROR_PAUSE = Duration.ofMillis(200);

    private volatile boolean isStopped;

    /// Receives and consumes one batch of messages.
    interface Poll {
        void run() throws Exception;
    }

    private PollingThread() {}

    /// Starts the loop. Closing the result waits for the current batch, and then closes `consumer`.
    static AutoCloseable start(ApplicationContext context, ClientRole role, Poll poll, AutoCloseable consumer) {
        var loop = new PollingThread();
        var thread = Thread.ofPlatform().name(role.name()).start(() -> loop.run(context, role, poll));
        return () -> {
            loop.isStopped = true;
            thread.join();
            consumer.close();
        };
    }

    private void run(ApplicationContext context, ClientRole role, Poll poll) {
        while (!isStopped) {
            try {
                poll.run();
            } catch (Exception e) { // Each library has its own exceptions, some of them unchecked.
                context.report(role.name(), e);
                LockSupport.parkNanos(ERROR_PAUSE.toNanos());
            }
        }
    }
}
