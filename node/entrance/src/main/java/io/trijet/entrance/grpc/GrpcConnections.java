// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.environment.Clock;
import io.trijet.environment.Meter;
import io.trijet.grpc.wire.Code;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.text.RejectionLog;
import io.trijet.session.call.CallService;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// The gRPC connections of one event loop, with their total memory. Owned by the loop.
final class GrpcConnections {
    private final CallService service;
    private final GrpcLimits limits;
    private final Clock clock;
    private final Meter meter;
    private final RejectionLog rejections;
    /// Two budgets, so that ordinary messages do not wait behind large ones.
    private final MessageBudget smallMessages;
    private final MessageBudget largeMessages;
    private final Set<GrpcConnection> open = new LinkedHashSet<>();
    private long heldBytes;
    private long queuedBytes;
    private int callCount;

    GrpcConnections(CallService service, GrpcLimits limits, Clock clock, Meter meter) {
        this.service = service;
        this.limits = limits;
        this.clock = clock;
        this.meter = meter;
        rejections = new RejectionLog(LoggerFactory.getLogger(GrpcConnections.class), clock);
        smallMessages = new MessageBudget(limits.admittedBytes());
        largeMessages = new MessageBudget(limits.admittedBytes());
    }

    void opened(GrpcConnection connection) {
        open.add(connection);
    }

    void closed(GrpcConnection connection) {
        open.remove(connection);
    }

    CallService service() {
        return service;
    }

    void forEach(Consumer<GrpcConnection> action) {
        List.copyOf(open).forEach(action);
    }

    /// Closes the connections that are too slow. Once per second.
    void look() {
        forEach(connection -> connection.limits().look());
    }

    /// Calls began, or ended (negative). Returns how many are in progress.
    int calls(int count) {
        callCount += count;
        return callCount;
    }

    /// The bytes of requests that wait for memory grew, or shrank (negative).
    void held(long bytes) {
        heldBytes += bytes;
        assert heldBytes >= 0 : "waiting requests hold " + heldBytes + " bytes";
    }

    /// Rejects calls of the connection that holds most, and not the newest call, which may be any client's.
    void shedHeldBytes() {
        while (heldBytes > limits.heldBytes()) {
            var heaviest = Collections.max(
                    open, Comparator.comparingLong(each -> each.limits().heldBytes()));
            meter.add(ServerMetric.GRPC_CALLS_BUSY, 1);
            heaviest.calls().reversed().stream()
                    .filter(call -> call.reader().holdsBytes())
                    .findFirst()
                    .orElseThrow()
                    .reject(
                            Code.TOO_MANY_REQUESTS,
                            "too many requests are waiting to be read (unfinished-limit = "
                                    + limits.connections().unfinishedBytes() + "); send fewer at once");
        }
    }

    boolean hasWaitingRequests() {
        return smallMessages.hasWaiters() || largeMessages.hasWaiters();
    }

    /// The answers that wait for one client grew, or shrank (negative).
    void queued(long bytes) {
        queuedBytes += bytes;
        assert queuedBytes >= 0 : queuedBytes + " bytes are queued for clients";
    }

    boolean isOutboundFull() {
        return queuedBytes >= limits.connections().totalOutboundBytes();
    }

    MessageBudget smallMessages() {
        return smallMessages;
    }

    MessageBudget largeMessages() {
        return largeMessages;
    }

    GrpcLimits limits() {
        return limits;
    }

    long nanos() {
        return clock.nanos();
    }

    Meter meter() {
        return meter;
    }

    RejectionLog rejections() {
        return rejections;
    }
}
