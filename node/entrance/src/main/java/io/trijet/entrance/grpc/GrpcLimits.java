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
    /// A waiting call takes about a quarter of this.
    private static final int HEAP_BYTES_PER_CALL = 8 << 10;

    /// `heapBytes` is the loop's part of the heap.
    public static GrpcLimits of(RemotingLimits connections, int bodyBytes, long heapBytes, int connectionCalls) {
        return new GrpcLimits(
                connections,
                bodyBytes + ROOM_FOR_PROPERTIES,
                Math.clamp(heapBytes / HEAP_BYTES_PER_CALL, 1, Integer.MAX_VALUE),
                connectionCalls);
    }

    /// For admitted requests up to a window, and as much again for larger ones.
    long admittedBytes() {
        return connections.unfinishedBytes() / 4;
    }

    /// For the first bytes of requests that wait to be admitted.
    long heldBytes() {
        return connections.unfinishedBytes() / 2;
    }
}
