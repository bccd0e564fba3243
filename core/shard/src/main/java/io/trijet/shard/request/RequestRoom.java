// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import java.util.Optional;

/// The capacity for requests that wait: a configured limit together with the memory budget. Thread-safe.
///
/// Polls are many and wait for long. They have an equal limit of their own and use the share for polls, so that they
/// leave room for sends.
public final class RequestRoom {
    private record Part(PendingRequestLimit limit, RequestMemory memory) {}

    private final Part polls;
    private final Part others;

    public RequestRoom(PendingRequestLimit limit, MemoryBudget budget) {
        polls = new Part(limit.emptyCopy(), new RequestMemory(budget.open(MemoryShare.POLLS)));
        others = new Part(limit, new RequestMemory(budget));
    }

    /// The limit of requests other than polls, for those whose memory their `Exchange` accounts for.
    public PendingRequestLimit limit() {
        return others.limit;
    }

    /// Takes room for a request that uses `bytes` of the limit, or returns why there is none.
    public Optional<String> take(ArrivedRequest request, long bytes) {
        var part = partOf(request);
        if (!part.memory.admits(request)) return Optional.of(part.memory.reject());
        if (!part.limit.take(bytes)) return Optional.of(part.limit.rejection());
        part.memory.hold(request);
        return Optional.empty();
    }

    /// Frees what `take` took for the same arguments.
    public void give(ArrivedRequest request, long bytes) {
        var part = partOf(request);
        part.limit.give(bytes);
        part.memory.release(request);
    }

    private Part partOf(ArrivedRequest request) {
        return request.isPoll() ? polls : others;
    }
}
