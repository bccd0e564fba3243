// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.util.Optional;

/// The capacity for requests that wait: a configured limit together with the memory budget. Thread-safe.
///
/// Polls are numerous and long-lived. They have a separate limit of the same size and use the `POLLS` memory share, so
/// that they leave capacity for sends.
public final class RequestRoom implements WaitQueue.Capacity {
    private record Part(PendingRequestLimit limit, RequestMemory memory) {}

    private final Part polls;
    private final Part others;

    private RequestRoom(PendingRequestLimit limit, MemoryBudget budget, MemoryHolder ofPolls, MemoryHolder ofOthers) {
        polls = new Part(limit.emptyCopy(), new RequestMemory(budget.open(ofPolls)));
        others = new Part(limit, new RequestMemory(budget.open(ofOthers)));
    }

    public static RequestRoom forParking(PendingRequestLimit limit, MemoryBudget budget) {
        return new RequestRoom(limit, budget, MemoryHolder.PARKED_POLLS, MemoryHolder.PARKED_REQUESTS);
    }

    public static RequestRoom forForwarding(PendingRequestLimit limit, MemoryBudget budget) {
        return new RequestRoom(limit, budget, MemoryHolder.FORWARDED_POLLS, MemoryHolder.FORWARDED_REQUESTS);
    }

    /// Returns the count and size limit for requests other than polls. Using it directly skips the memory
    /// accounting, so the caller must have charged the request's memory already.
    public PendingRequestLimit limit() {
        return others.limit;
    }

    /// Acquires capacity for a request outside a shard that uses `bytes` of the limit, or returns its rejection.
    public Optional<Response> tryAcquire(ArrivedRequest request, long bytes) {
        var rejection = acquirePlace(request, bytes);
        if (rejection.isEmpty()) partOf(request).memory.hold(request);
        return rejection;
    }

    /// Releases the capacity that `tryAcquire` acquired for the same arguments.
    public void release(ArrivedRequest request, long bytes) {
        var part = partOf(request);
        part.limit.release(bytes);
        part.memory.release(request);
    }

    /// Acquires a place for a request in a shard. It is charged to this room until it ends or waits for something else.
    @Override
    public Optional<Response> acquire(Exchange exchange, int countOfConnection) {
        var request = exchange.request();
        var rejection = acquirePlace(request, request.body().byteSize());
        if (rejection.isEmpty()) exchange.chargeTo(partOf(request).memory, 0);
        return rejection;
    }

    @Override
    public void release(Exchange exchange) {
        var request = exchange.request();
        partOf(request).limit.release(request.body().byteSize());
    }

    private Optional<Response> acquirePlace(ArrivedRequest request, long bytes) {
        var part = partOf(request);
        if (!part.memory.admits(request)) return busy(part.memory.reject());
        return part.limit.tryAcquire(bytes) ? Optional.empty() : busy(part.limit.rejection());
    }

    private static Optional<Response> busy(String why) {
        return Optional.of(Response.reject(ResponseCode.SYSTEM_BUSY, why));
    }

    private Part partOf(ArrivedRequest request) {
        return request.isPoll() ? polls : others;
    }
}
