// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cluster;

import io.trijet.api.answer.ReplicationReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Restarts a `raft` cluster one node at a time, so that a majority is always serving. Each node transfers its
/// leadership and waits until clients have learned that from their routes; the next one waits until all nodes have
/// caught up.
///
/// Stops at the first failure, leaving all other nodes untouched.
public record RollingRestart<E extends Exception>(
        RollingRestart.Nodes<E> nodes, Duration linger, Consumer<String> progress) {
    private static final Duration SETTLES_WITHIN = Duration.ofSeconds(60);
    /// The official client polls its routes every 30 s.
    public static final Duration LINGER = Duration.ofSeconds(35);

    private static final long POLL_MILLIS = 50;

    /// For clients with default settings.
    public RollingRestart(Nodes<E> nodes, Consumer<String> progress) {
        this(nodes, LINGER, progress);
    }

    /// The nodes, by name. `E` is how a caller says that something cannot be done.
    public interface Nodes<E extends Exception> {
        List<String> names();

        /// What the node says of its groups (`GET /v1/replication`); empty if it does not answer.
        Optional<ReplicationReport> replication(String node) throws InterruptedException;

        /// Has the node transfer its leadership, wait at most `linger` for clients to move to other nodes, and
        /// then stop accepting requests.
        void drain(String node, Duration linger) throws E, InterruptedException;

        /// Lets the node leave by itself.
        void stop(String node) throws E, InterruptedException;

        /// Starts it again; it may have to catch up.
        void start(String node) throws E, InterruptedException;

        /// How to say that something did not happen in time.
        E tooLate(String what);
    }

    /// All nodes, in their order.
    public void run() throws E, InterruptedException {
        awaitSettled("before anything is stopped");
        for (var node : nodes.names()) restart(node);
    }

    private void restart(String node) throws E, InterruptedException {
        progress.accept(node + ": transferring leadership, and waiting at most " + linger.toSeconds()
                + " s for clients to move");
        nodes.drain(node, linger);
        progress.accept(node + ": stopping");
        nodes.stop(node);
        nodes.start(node);
        progress.accept(node + ": started, catching up");
        awaitSettled("after " + node + " was started");
        progress.accept(node + ": in sync");
    }

    private void awaitSettled(String when) throws E, InterruptedException {
        long deadline = System.nanoTime() + SETTLES_WITHIN.toNanos();
        while (!isSettled()) {
            if (System.nanoTime() - deadline > 0)
                throw nodes.tooLate("not all nodes were in sync within " + SETTLES_WITHIN.toSeconds() + " s " + when);
            Thread.sleep(POLL_MILLIS);
        }
    }

    private boolean isSettled() throws InterruptedException {
        var accounts = new ArrayList<ReplicationReport>();
        for (var node : nodes.names()) {
            var account = nodes.replication(node);
            if (account.isEmpty()) return false;
            accounts.add(account.get());
        }
        return SettledRule.isSettled(accounts);
    }
}
