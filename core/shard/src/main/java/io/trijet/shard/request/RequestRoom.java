// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import java.util.Optional;

/// The capacity for requests that wait: a configured limit together with the memory budget. Thread-safe.
///
/// Polls are numerous and long-lived. They have a separate limit of the same size and use the `POLLS` memory share, so
/// that they leave capacity for sends.
public final class RequestRoom {
    private record Part(PendingRequestLimit limit, RequestMemory memory) {}

    private final Part polls;
    private final Part others;

    public RequestRoom(PendingRequestLimit limit, MemoryBudget budget) {
        polls = new Part(limit.emptyCopy(), new RequestMemory(budget.open(MemoryHolder.ROUTED_POLLS)));
        others = new Part(limit, new RequestMemory(budget.open(MemoryHolder.ROUTED_REQUESTS)));
    }

    /// Returns the count and size limit for requests other than polls. Using it directly skips the memory
    /// accounting, so the caller must have charged the request's memory already.
    public PendingRequestLimit limit() {
        return others.limit;
    }

    /// Acquires capacity for a request that uses `bytes` of the limit. Returns an error message on failure,
    /// otherwise empty.
    public Optional<String> tryAcquire(ArrivedRequest request, long bytes) {
        var part = partOf(request);
        if (!part.memory.admits(request)) return Optional.of(part.memory.reject());
        if (!part.limit.tryAcquire(bytes)) return Optional.of(part.limit.rejection());
        part.memory.hold(request);
        return Optional.empty();
    }

    /// Releases the capacity that `tryAcquire` acquired for the same arguments.
    public void release(ArrivedRequest request, long bytes) {
        var part = partOf(request);
        part.limit.release(bytes);
        part.memory.release(request);
    }

    private Part partOf(ArrivedRequest request) {
        return request.isPoll() ? polls : others;
    }
}
