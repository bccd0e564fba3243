// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.trijet.config.RemotingLimits;
import io.trijet.environment.Metric;
import io.trijet.runtime.buffer.BufferPool;
import io.trijet.runtime.metrics.ServerMetric;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/// The size limits and timeouts of one gRPC connection. Counts the responses queued for the client, and closes the
/// connection if the client stops sending or reading. The first handler of its pipeline. Owned by the connection's
/// loop.
final class ConnectionLimits extends ChannelDuplexHandler {
    /// Each client may have so much waiting, whatever the total is.
    private static final int FAIR_BYTES = 16 << 10;
    /// An answer up to this size is no larger than its rejection. Pings stay below it too, and are no progress.
    private static final int SMALL_BYTES = 1 << 10;
    /// For so long a client may hold memory that others need without making progress.
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Netty takes long to close a stream whose response waits, and closes all of a connection in one step.
    static final int MAX_UNSENT = 2048;

    private final GrpcConnection connection;
    private final GrpcConnections loop;
    private final RemotingLimits limits;
    private final MessageBudget.Share small;
    private final MessageBudget.Share large;
    private final long openedNanos;

    /// Receives that begin once the client has read its answers.
    private final SequencedSet<Runnable> paused = new LinkedHashSet<>();

    private long queuedBytes;
    private int unsentCount;
    private long heldBytes;
    /// The heap of the calls, without the requests that have a `claim`.
    private long callBytes;
    private boolean isGreeted;
    private boolean isPinged;

    // Since the last look.
    private long writtenBytes;
    private boolean hasRead;
    private boolean hasAdvanced;
    private boolean hasCalled;

    private long lastDrainedNanos;
    private long lastReadNanos;
    private long lastAdvancedNanos;
    private long lastCallNanos;

    ConnectionLimits(GrpcConnection connection, GrpcConnections loop) {
        this.connection = connection;
        this.loop = loop;
        limits = loop.limits().connections();
        small = loop.smallMessages().share();
        large = loop.largeMessages().share();
        openedNanos = loop.nanos();
        lastDrainedNanos = openedNanos;
        lastReadNanos = openedNanos;
        lastAdvancedNanos = openedNanos;
        lastCallNanos = openedNanos;
    }

    // ---- requests

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        hasRead = true;
        ctx.fireChannelRead(message);
    }

    /// The client has begun to speak HTTP/2.
    void greeted() {
        isGreeted = true;
    }

    /// Memory for one request. `whenGranted` runs as a task of its own.
    MessageBudget.Claim claim(long bytes, Runnable whenGranted) {
        return (bytes <= GrpcConnection.WINDOW_BYTES ? small : large)
                .claim(bytes, () -> connection.context().executor().execute(whenGranted));
    }

    /// A part of an admitted request has arrived.
    void advanced() {
        hasAdvanced = true;
    }

    /// The bytes that calls hold outside the budgets grew, or shrank (negative).
    void held(long bytes) {
        if (bytes == 0) return;
        heldBytes += bytes;
        loop.held(connection, bytes);
    }

    long heldBytes() {
        return heldBytes;
    }

    /// The heap of the calls grew, or shrank (negative).
    void calls(long bytes) {
        callBytes += bytes;
        loop.memory().add(bytes);
    }

    long callBytes() {
        return callBytes;
    }

    // ---- answers

    /// All that the client accepts has been written.
    void flushed() {
        if (queuedBytes > 0 && loop.memory().isOverdrawnBy(callBytes))
            close(ServerMetric.CLIENT_STALLED_CLOSED, "not reading responses while the memory for calls is used up");
    }

    /// Counts a write that no limit on calls covers.
    void countUntil(ChannelFuture written) {
        connection.memory().addBuffers(BufferPool.MIN_WRITE_BYTES);
        written.addListener(_ -> connection.memory().addBuffers(-BufferPool.MIN_WRITE_BYTES));
    }

    /// HTTP/2 writes data only while the socket and the client's windows have room, so this is the client's progress.
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) writtenBytes += bytes.readableBytes();
        var _ = ctx.write(message, promise);
    }

    /// Whether an answer of this size may wait for the client. No connection takes more than half of the total.
    boolean hasRoom(long bytes) {
        if (bytes <= SMALL_BYTES || queuedBytes + bytes <= FAIR_BYTES) return true;
        long share = Math.min(limits.totalOutboundBytes(), limits.outboundBytes()) / 2;
        return queuedBytes < share
                && !loop.isOutboundFull()
                && !isCrowded()
                && !connection.memory().isClosing();
    }

    /// The answers that wait for the client grew, or shrank (negative).
    void queued(long bytes) {
        hasCalled = true;
        queuedBytes += bytes;
        loop.queued(bytes);
        connection.memory().addBuffers(bytes);
        // One for each answer that has left: all at once would fill the queue again.
        if (bytes < 0 && !mustRead() && !paused.isEmpty())
            connection.context().executor().execute(paused.removeFirst());
    }

    /// Calls began to wait for their response to leave, or ceased to (negative).
    void unsent(int count) {
        unsentCount += count;
    }

    /// False if so many responses wait for the client that a further call is reset instead of rejected.
    boolean mayQueueRejection() {
        return unsentCount < MAX_UNSENT || connection.connection().goAwaySent();
    }

    /// Runs `receive` at once, or when the client has read enough of its answers.
    void whenRead(Runnable receive) {
        if (!mustRead()) {
            receive.run();
            return;
        }
        if (paused.isEmpty()) loop.meter().add(ServerMetric.CLIENT_READING_PAUSED, 1);
        paused.add(receive);
    }

    /// The call has ended.
    void forget(Runnable receive) {
        paused.remove(receive);
    }

    private boolean mustRead() {
        return queuedBytes > limits.pauseBytes() || isCrowded();
    }

    private boolean isCrowded() {
        return queuedBytes > FAIR_BYTES
                && (loop.isOutboundFull() || connection.memory().isShort());
    }

    // ---- once a second

    void look() {
        lookAtAnswers();
        lookAtRequests();
        lookAtSilence();
        while (!mustRead() && !paused.isEmpty()) paused.removeFirst().run();
    }

    private void lookAtAnswers() {
        if (queuedBytes <= FAIR_BYTES || writtenBytes > SMALL_BYTES) lastDrainedNanos = loop.nanos();
        writtenBytes = 0;
        long stalledNanos = loop.nanos() - lastDrainedNanos;
        if (queuedBytes > limits.outboundBytes())
            close(ServerMetric.CLIENT_STALLED_CLOSED, queuedBytes + " bytes of responses are unread");
        else if (stalledNanos > PATIENCE_NANOS && loop.isOutboundFull())
            close(ServerMetric.CLIENT_STALLED_CLOSED, "not reading responses while outbound-total is reached");
        else if (stalledNanos > limits.stalled().toNanos())
            close(ServerMetric.CLIENT_STALLED_CLOSED, "has read nothing for " + limits.stalled());
    }

    private void lookAtRequests() {
        long incompleteNanos = connection.calls().stream()
                .mapToLong(call -> call.reader().incompleteNanos())
                .max()
                .orElse(0);
        if (hasAdvanced) lastAdvancedNanos = loop.nanos();
        hasAdvanced = false;
        long silentNanos = Math.min(incompleteNanos, loop.nanos() - lastAdvancedNanos);
        if (incompleteNanos > limits.frameDeadline().toNanos())
            close(ServerMetric.CLIENT_FRAMES_SLOW, "a request did not complete within " + limits.frameDeadline());
        else if (silentNanos > PATIENCE_NANOS && loop.hasWaitingRequests())
            close(
                    ServerMetric.CLIENT_INBOUND_FULL,
                    "an incomplete request holds memory that other requests are waiting for");
    }

    /// A connection without calls is closed when it is idle. One with calls is pinged, and closed if it stays silent.
    private void lookAtSilence() {
        long now = loop.nanos();
        long idleNanos = limits.idle().toNanos();
        if (hasRead) lastReadNanos = now;
        if (hasCalled || !connection.calls().isEmpty()) lastCallNanos = now;
        isPinged &= !hasRead;
        hasRead = false;
        hasCalled = false;
        if (!isGreeted && now - openedNanos > limits.frameDeadline().toNanos())
            close(ServerMetric.CLIENT_FRAMES_SLOW, "the handshake did not complete within " + limits.frameDeadline());
        else if (isPinged && now - lastReadNanos > idleNanos)
            close(ServerMetric.CLIENT_IDLE_CLOSED, "did not respond to a ping");
        else if (!isPinged && now - lastReadNanos > idleNanos / 2) {
            isPinged = true;
            connection.ping(0);
        } else if (now - lastCallNanos > idleNanos) connection.sendAway();
    }

    private void close(Metric metric, String why) {
        if (!connection.context().channel().isOpen()) return;
        loop.meter().add(metric, 1);
        loop.rejections()
                .rejected("client connection closed", connection.client().remote(), why);
        connection.closeNow();
    }
}
