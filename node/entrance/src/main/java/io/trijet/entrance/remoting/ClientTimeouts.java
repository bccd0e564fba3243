// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.trijet.config.RemotingLimits;
import io.trijet.environment.Metric;
import io.trijet.runtime.metrics.ServerMetric;
import java.util.Optional;

/// Decides when a client connection has been idle, slow or not reading for too long. Owned by the connection's loop.
final class ClientTimeouts {
    private static final long COMPLETE = Long.MIN_VALUE;

    /// The reason for closing the connection, and the metric that counts it.
    record Expiry(Metric metric, String why) {}

    private final RemotingLimits limits;
    private long lastUsedNanos;
    private long lastDrainedNanos;
    private long unfinishedSinceNanos = COMPLETE;
    private long sentBytes;

    ClientTimeouts(RemotingLimits limits, long nowNanos) {
        this.limits = limits;
        lastUsedNanos = nowNanos;
        lastDrainedNanos = nowNanos;
    }

    void onRead(long nowNanos) {
        lastUsedNanos = nowNanos;
    }

    /// Notes the bytes that a read has left unprocessed. If they have shrunk, they belong to a new frame.
    void onUnfinished(long bytes, boolean hasShrunk) {
        if (bytes == 0) unfinishedSinceNanos = COMPLETE;
        else if (unfinishedSinceNanos == COMPLETE || hasShrunk) unfinishedSinceNanos = lastUsedNanos;
    }

    /// Restarts the deadline of an incomplete frame, because the node had stopped reading it.
    void onResumed(long nowNanos) {
        if (unfinishedSinceNanos != COMPLETE) unfinishedSinceNanos = nowNanos;
    }

    /// Notes the client's progress in reading, and returns whether its connection must be closed.
    Optional<Expiry> check(long nowNanos, long queuedBytes, long totalSentBytes, boolean isNodeReading) {
        boolean hasProgressed = totalSentBytes != sentBytes;
        sentBytes = totalSentBytes;
        if (hasProgressed || queuedBytes == 0) lastDrainedNanos = nowNanos;
        if (hasProgressed) lastUsedNanos = nowNanos;
        if (queuedBytes > limits.outboundBytes())
            return expiry(ServerMetric.CLIENT_STALLED_CLOSED, queuedBytes + " bytes of responses are unread");
        if (nowNanos - lastDrainedNanos > limits.stalled().toNanos())
            return expiry(
                    ServerMetric.CLIENT_STALLED_CLOSED,
                    "has read nothing for " + limits.stalled() + ", bytes=" + queuedBytes);
        if (queuedBytes == 0 && nowNanos - lastUsedNanos > limits.idle().toNanos())
            return expiry(ServerMetric.CLIENT_IDLE_CLOSED, "idle for " + limits.idle());
        if (isNodeReading && isFrameOverdue(nowNanos))
            return expiry(ServerMetric.CLIENT_FRAMES_SLOW, "a frame did not complete within " + limits.frameDeadline());
        return Optional.empty();
    }

    private boolean isFrameOverdue(long nowNanos) {
        return unfinishedSinceNanos != COMPLETE
                && nowNanos - unfinishedSinceNanos > limits.frameDeadline().toNanos();
    }

    private static Optional<Expiry> expiry(Metric metric, String why) {
        return Optional.of(new Expiry(metric, why));
    }
}
