// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.access.AddressRange;
import java.time.Duration;
import java.util.List;

/// Limits for client connections. Each closes or throttles only the connection that reaches it.
///
/// - `connections`: maximum number; a further one is closed at once.
/// - `filesKept`: file descriptors reserved for the node itself, because the node exits if a log cannot open its next
///   file.
/// - `frameBytes`: maximum frame size, including the length field.
/// - `unfinishedBytes`: total memory of incomplete frames of a loop's connections.
/// - `frameDeadline`: maximum time from a frame's first byte to its last.
/// - `idle`: a connection without traffic for this long is closed.
/// - `pauseBytes`: above this many unsent bytes, a client's requests are not read until it has read its responses.
/// - `outboundBytes`: above this many unsent bytes, a client is disconnected.
/// - `totalOutboundBytes`: above this many unsent bytes for all clients of a loop, requests are not read from clients
///   with more than `FAIR_BYTES` unsent.
/// - `stalled`: a client that reads nothing for this long while responses are pending is disconnected.
/// - `proxies`: a connection from one of these addresses must begin with the header of the PROXY protocol.
public record RemotingLimits(
        int connections,
        int filesKept,
        int frameBytes,
        long unfinishedBytes,
        Duration frameDeadline,
        Duration idle,
        int pauseBytes,
        long outboundBytes,
        Duration stalled,
        long totalOutboundBytes,
        List<AddressRange> proxies) {
    public static final RemotingLimits DEFAULT = new RemotingLimits(
            10_000,
            512,
            16 << 20,
            64L << 20,
            Duration.ofSeconds(30),
            Duration.ofSeconds(120),
            4 << 20,
            64L << 20,
            Duration.ofSeconds(60),
            64L << 20,
            List.of());

    /// The number of response bytes that may always be queued for a client, however much is queued for the others.
    private static final int FAIR_BYTES = 16 << 10;
    /// The most files that a shard keeps open: 64 segments, 16 files of kept messages, and 48 for each of 3
    /// indexes.
    private static final int SHARD_FILES = 224;

    /// Returns the file descriptors that a node with long logs can need. `filesKept` includes the first shard's.
    public long filesNeeded(int shardCount) {
        return filesKept + (shardCount - 1L) * SHARD_FILES;
    }

    /// Returns the file descriptors that clients must leave to the node. Further shards raise it to at most half of
    /// the limit, so that a node with a low limit and short logs still accepts clients.
    public long filesReserved(long openFiles, int shardCount) {
        return Math.clamp(openFiles / 2, filesKept, filesNeeded(shardCount));
    }

    /// Returns the maximum number of connections under the given limit of open files.
    public long connectionsWith(long openFiles, int shardCount) {
        return Math.clamp(openFiles - filesReserved(openFiles, shardCount), 0, connections);
    }

    /// Returns whether a client must read its responses before it may send more requests. `queued` is the client's
    /// unsent bytes, and `total` those of all clients.
    public boolean mustPause(long queued, long total) {
        return total > totalOutboundBytes && queued > FAIR_BYTES;
    }

    /// Returns the memory limit for the queued responses of all clients on one event loop. Above it, the
    /// connections that use the most are closed.
    public long maxCopiedBytes() {
        return 2 * Math.max(totalOutboundBytes, outboundBytes);
    }

    public RemotingLimits {
        proxies = List.copyOf(proxies);
        if (connections < 1) throw new IllegalArgumentException("max-connections must be at least 1");
        if (filesKept < 0) throw new IllegalArgumentException("files-kept must not be negative");
        if (frameBytes < 1024) throw new IllegalArgumentException("frame-limit must be at least 1 KiB");
        if (unfinishedBytes < frameBytes) {
            throw new IllegalArgumentException("unfinished-limit must be at least frame-limit " + frameBytes);
        }
        if (totalOutboundBytes < pauseBytes) {
            throw new IllegalArgumentException("outbound-total must be at least outbound-pause " + pauseBytes);
        }
        if (outboundBytes < pauseBytes) {
            throw new IllegalArgumentException("outbound-limit must be at least outbound-pause " + pauseBytes);
        }
    }
}
