// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Request;
import java.util.Optional;

/// The capacity for requests that wait: a configured limit together with the memory budget. Thread-safe.
///
/// Polls are numerous and long-lived. They have a separate limit of the same size and use the `POLLS` memory share, so
/// that they leave capacity for sends.
public final class RequestRoom {
    /// The encoded size up to which the fixed estimate of a gRPC request covers its text.
    private static final int SMALL_BYTES = 4 << 10;

    private record Part(PendingRequestLimit limit, RequestMemory memory, MemoryAccount text) {
        Part(PendingRequestLimit limit, MemoryBudget budget, MemoryShare share) {
            this(limit, new RequestMemory(budget.open(share)), budget.open(share));
        }
    }

    private final Part polls;
    private final Part others;

    public RequestRoom(PendingRequestLimit limit, MemoryBudget budget) {
        polls = new Part(limit.emptyCopy(), budget, MemoryShare.POLLS);
        others = new Part(limit, budget, MemoryShare.REQUESTS);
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
        long textBytes = textBytes(request, bytes);
        // A session admits large receives by the share of polls, and may overdraw it.
        if (textBytes > 0 && !request.isPoll() && !part.text.hasRoom(textBytes)) return Optional.of(part.text.reject());
        if (!part.limit.tryAcquire(bytes)) return Optional.of(part.limit.rejection());
        part.memory.hold(request);
        if (textBytes > 0) part.text.reserve(textBytes);
        return Optional.empty();
    }

    /// Releases the capacity that `tryAcquire` acquired for the same arguments.
    public void release(ArrivedRequest request, long bytes) {
        var part = partOf(request);
        part.limit.release(bytes);
        part.memory.release(request);
        long textBytes = textBytes(request, bytes);
        if (textBytes > 0) part.text.release(textBytes);
    }

    /// Returns the heap size of the long names and ids of a gRPC request that takes `bytes` when encoded. Such a
    /// request has no header fields to count, only the leader validates it, and it outlives a call that is
    /// cancelled. Its text is kept both encoded and decoded. Sends and batches of acknowledgements are counted
    /// already.
    private static long textBytes(ArrivedRequest request, long bytes) {
        if (bytes <= SMALL_BYTES || request.submission() == null) return 0;
        return request.content() instanceof Request.Send || request.content() instanceof Request.AcknowledgeBatch
                ? 0
                : 2 * bytes;
    }

    private Part partOf(ArrivedRequest request) {
        return request.isPoll() ? polls : others;
    }
}
