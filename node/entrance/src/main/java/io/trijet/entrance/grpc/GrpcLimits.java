// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.config.RemotingLimits;

/// Limits of the gRPC port for one event loop.
///
/// - `connections`: the size limits and timeouts shared with the remoting ports.
/// - `messageBytes`: the largest request.
/// - `calls`: calls in progress on all connections, and `connectionCalls` on one.
public record GrpcLimits(RemotingLimits connections, int messageBytes, int calls, int connectionCalls) {
    private static final int ROOM_FOR_PROPERTIES = 64 << 10;
    /// The heap allowance per call: the maximum number of concurrent calls is the heap size divided by this. A
    /// waiting call actually uses about a quarter of it.
    private static final int HEAP_BYTES_PER_CALL = 8 << 10;

    /// Derives the limits of one event loop. `heapBytes` is the loop's part of the heap.
    public static GrpcLimits of(RemotingLimits connections, int bodyBytes, long heapBytes, int connectionCalls) {
        return new GrpcLimits(
                connections,
                bodyBytes + ROOM_FOR_PROPERTIES,
                Math.clamp(heapBytes / HEAP_BYTES_PER_CALL, 1, Integer.MAX_VALUE),
                connectionCalls);
    }

    /// Returns the memory limit for the bodies of requests in progress. It applies separately to small requests,
    /// which fit one HTTP/2 flow-control window, and to large ones.
    long admittedBytes() {
        return connections.unfinishedBytes() / 4;
    }

    /// Returns the maximum number of bytes buffered for requests that are waiting for memory.
    long heldBytes() {
        return connections.unfinishedBytes() / 2;
    }
}
