// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.broker.node.NodeParts;
import io.trijet.broker.node.NodeReplicas;
import io.trijet.dispatch.forward.Forwarder;
import io.trijet.dispatch.route.ClientDeparture;
import io.trijet.replication.detector.FailureDetector;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The two steps of a node's graceful shutdown: it transfers its leaderships, and then drains. Thread-safe.
final class NodeShutdown {
    private final NodeParts parts;
    private final NodeReplicas replicas;
    private final FailureDetector detector;
    private final Forwarder forwarder;
    private final ClientDeparture departure;
    private final AtomicBoolean isDraining = new AtomicBoolean();
    private final CompletableFuture<@Nullable Void> drained = new CompletableFuture<>();

    NodeShutdown(NodeParts parts, NodeReplicas replicas, FailureDetector detector) {
        this.parts = parts;
        this.replicas = replicas;
        this.detector = detector;
        forwarder = parts.requests().forwarder();
        departure = new ClientDeparture(parts.config(), parts.requests().moves()::isAvoided, parts.environment());
    }

    ClientDeparture departure() {
        return departure;
    }

    /// Transfers all leaderships to other nodes, and then forwards requests while clients discover the new leaders.
    /// This ends once no producer is connected, no consumer depends on a subscription that only running nodes
    /// remember, and nothing has been forwarded for a second, or after `atMost`.
    ///
    /// The callback then runs on a lane. It receives false if this node still leads a shard, in which case the node
    /// resumes normal operation. In a cluster without automatic failover, it receives true immediately.
    void stepDown(Duration atMost, Consumer<Boolean> whenSteppedDown) {
        if (!parts.config().electsLeaders() || parts.config().members().size() == 1) {
            whenSteppedDown.accept(true);
            return;
        }
        detector.yieldLeads();
        long deadlineNanos = parts.environment().clock().nanos() + atMost.toNanos();
        var leads = parts.routes().leads();
        var moves = parts.requests().moves();
        var memberships = parts.clients().memberships();
        var isOver = new AtomicBoolean();
        departure.stepDown(isOver::get);
        forwarder.whenQuiet(
                () -> leads.isNoneHere() && !moves.hasProducers() && !memberships.awaitsHeartbeat(),
                deadlineNanos,
                () -> {
                    isOver.set(true);
                    boolean isSteppedDown = leads.isNoneHere();
                    if (!isSteppedDown) detector.cancelYield();
                    whenSteppedDown.accept(isSteppedDown);
                });
    }

    /// Stops acknowledging, fsyncs the log, and completes the requests that can be completed, including forwarded
    /// ones. Receives, and then open transactions, get a second to finish; later requests are rejected. May be
    /// called more than once. `whenDrained` runs on a lane, or synchronously if the node is already drained.
    void drain(Runnable whenDrained) {
        var _ = drained.thenRun(whenDrained);
        if (!isDraining.compareAndSet(false, true)) return;
        parts.requests().quotas().close();
        departure.drain(this::finishRequests);
    }

    private void finishRequests() {
        var router = parts.requests().router();
        router.finishTransactions(() -> replicas.drain(() -> forwarder.whenAnswered(() -> {
            detector.leave();
            departure.drained();
            drained.complete(null);
        })));
    }

    boolean isDrained() {
        return drained.isDone();
    }
}
