// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.util.concurrent.EventExecutor;
import io.trijet.environment.Clock;
import io.trijet.environment.Meter;
import io.trijet.grpc.wire.Code;
import io.trijet.runtime.buffer.ConnectionMemory;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.text.RejectionLog;
import io.trijet.session.call.CallService;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// The gRPC connections of one event loop, with their total memory. Owned by the loop.
final class GrpcConnections {
    private static final long RETRY_MILLIS = 5;
    /// The maximum number of bytes buffered for requests that cannot be read yet. This stricter limit applies only
    /// while the node is short of network buffers.
    private static final long SHORT_HELD_BYTES = 1 << 20;

    private final CallService service;
    private final CallMemory memory;
    private final GrpcLimits limits;
    private final Clock clock;
    private final Meter meter;
    private final RejectionLog rejections;
    /// The memory budget for small requests. It is separate so that ordinary messages do not wait behind large
    /// ones.
    private final MessageBudget smallMessages;
    private final MessageBudget largeMessages;
    private final Set<GrpcConnection> open = new LinkedHashSet<>();
    /// The connections with requests that wait for memory.
    private final Set<GrpcConnection> holding = new LinkedHashSet<>();

    private long heldBytes;
    private long queuedBytes;
    private int callCount;

    GrpcConnections(
            CallService service, GrpcLimits limits, Clock clock, Meter meter, CallMemory memory, EventExecutor loop) {
        this.memory = memory;
        this.service = service;
        this.limits = limits;
        this.clock = clock;
        this.meter = meter;
        rejections = new RejectionLog(LoggerFactory.getLogger(GrpcConnections.class), clock);
        Executor soon = task -> {
            var _ = loop.schedule(task, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        };
        smallMessages = new MessageBudget(limits.admittedBytes(), memory, soon);
        largeMessages = new MessageBudget(limits.admittedBytes(), memory, soon);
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

    /// Closes the connections that are too slow. Called once per second.
    void checkTimeouts() {
        forEach(connection -> connection.limits().checkTimeouts());
    }

    /// Adds `count`, which may be negative, to the number of calls in flight, and returns the new number.
    int calls(int count) {
        callCount += count;
        return callCount;
    }

    /// Adjusts the buffered bytes of requests that wait for memory; `bytes` is negative for a release.
    void held(GrpcConnection connection, long bytes) {
        if (connection.limits().heldBytes() > 0) holding.add(connection);
        else holding.remove(connection);
        heldBytes += bytes;
        assert heldBytes >= 0 : "waiting requests hold " + heldBytes + " bytes";
    }

    /// Rejects calls that are waiting for memory until their buffered bytes are within the limit. Starts with the
    /// connection that buffers the most, so that other clients are not penalized.
    void shedHeldBytes(ConnectionMemory buffers) {
        while (heldBytes > limits.heldBytes() || (heldBytes > SHORT_HELD_BYTES && buffers.isShort())) {
            var heaviest = Collections.max(
                    holding, Comparator.comparingLong(each -> each.limits().heldBytes()));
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
        return smallMessages.hasWaiters() || largeMessages.hasWaiters() || memory.hasWaiters();
    }

    /// Adjusts the total of queued response bytes; `bytes` is negative when a write completes.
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

    CallMemory memory() {
        return memory;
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
