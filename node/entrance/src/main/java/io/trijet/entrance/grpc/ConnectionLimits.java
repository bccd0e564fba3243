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
    /// The number of response bytes that a connection may always queue, however much the other connections have
    /// queued.
    private static final int FAIR_BYTES = 16 << 10;
    /// The size up to which a response is always queued, because an error response would be no smaller. Also the
    /// number of bytes per second that a client must exceed to count as reading, so that pings alone do not count.
    private static final int SMALL_BYTES = 1 << 10;
    /// How long a client that makes no progress may hold memory that other clients need.
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The maximum number of unsent responses per connection before rejected calls get a stream reset instead of an
    /// error response. Netty is slow to close a stream with a queued response, so closing a connection with too
    /// many would block the event loop.
    static final int MAX_UNSENT = 2048;

    private final GrpcConnection connection;
    private final GrpcConnections loop;
    private final RemotingLimits limits;
    private final MessageBudget.Share small;
    private final MessageBudget.Share large;
    private final long openedNanos;

    /// The `ReceiveMessage` calls that are deferred until the client has read its queued responses.
    private final SequencedSet<Runnable> paused = new LinkedHashSet<>();

    private long queuedBytes;
    private int unsentCount;
    private long heldBytes;
    /// The heap used by this connection's calls. Excludes the request bodies that a `MessageBudget` accounts for.
    private long callBytes;
    private boolean isHandshakeDone;
    private boolean isPinged;

    // The bytes written since the last periodic check.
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

    /// Called when the client's HTTP/2 settings arrive, which completes the handshake.
    void onHandshake() {
        isHandshakeDone = true;
    }

    /// Claims memory for one request. `whenGranted` runs as a separate task.
    MessageBudget.Claim claim(long bytes, Runnable whenGranted) {
        return (bytes <= GrpcConnection.WINDOW_BYTES ? small : large)
                .claim(bytes, () -> connection.context().executor().execute(whenGranted));
    }

    /// Records that the client has made progress in sending a request, so that it is not treated as stalled.
    void advanced() {
        hasAdvanced = true;
    }

    /// Adjusts the number of bytes buffered for requests that cannot be read yet; `bytes` is negative for a
    /// release.
    void held(long bytes) {
        if (bytes == 0) return;
        heldBytes += bytes;
        loop.held(connection, bytes);
    }

    long heldBytes() {
        return heldBytes;
    }

    /// Adjusts the heap held by this connection's calls; `bytes` is negative for a release.
    void calls(long bytes) {
        callBytes += bytes;
    }

    long callBytes() {
        return callBytes;
    }

    // ---- responses

    /// Called after a flush. Closes the connection if responses remain queued while the memory for calls is
    /// exhausted.
    void flushed() {
        if (queuedBytes > 0 && loop.memory().isOverdrawnBy(callBytes))
            close(ServerMetric.CLIENT_STALLED_CLOSED, "not reading responses while the memory for calls is used up");
    }

    /// Counts the fixed overhead of a pending write towards the connection's memory until the write completes. This
    /// bounds the writes that the limit on calls does not, such as ping acknowledgements.
    void countUntil(ChannelFuture written) {
        connection.memory().addBuffers(BufferPool.MIN_WRITE_BYTES);
        written.addListener(_ -> connection.memory().addBuffers(-BufferPool.MIN_WRITE_BYTES));
    }

    /// Counts written bytes as the client's progress: HTTP/2 writes data only while the socket and the client's
    /// flow-control windows have room.
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) writtenBytes += bytes.readableBytes();
        var _ = ctx.write(message, promise);
    }

    /// Returns whether a response of this size may be queued. No connection gets more than half of the total limit.
    boolean hasRoom(long bytes) {
        if (bytes <= SMALL_BYTES || queuedBytes + bytes <= FAIR_BYTES) return true;
        long share = Math.min(limits.totalOutboundBytes(), limits.outboundBytes()) / 2;
        return queuedBytes < share
                && !loop.isOutboundFull()
                && !isCrowded()
                && !connection.memory().isClosing();
    }

    /// Adjusts the response bytes queued for the client; `bytes` is negative when a write completes.
    void queued(long bytes) {
        hasCalled = true;
        queuedBytes += bytes;
        loop.queued(bytes);
        connection.memory().addBuffers(bytes);
        // Resume one receive per response written; resuming all at once would fill the queue again.
        if (bytes < 0 && !isBackpressured() && !paused.isEmpty())
            connection.context().executor().execute(paused.removeFirst());
    }

    /// Adjusts the number of calls whose response is still unsent; `count` may be negative.
    void unsent(int count) {
        unsentCount += count;
    }

    /// Returns false if too many responses are unsent, in which case a call is reset instead of being sent a
    /// rejection.
    boolean mayQueueRejection() {
        return unsentCount < MAX_UNSENT || connection.connection().goAwaySent();
    }

    /// Runs `receive` immediately, or once the client has read enough of its queued responses.
    void whenRead(Runnable receive) {
        if (!isBackpressured()) {
            receive.run();
            return;
        }
        if (paused.isEmpty()) loop.meter().add(ServerMetric.CLIENT_READING_PAUSED, 1);
        paused.add(receive);
    }

    /// Removes a deferred `ReceiveMessage` call that has ended.
    void forget(Runnable receive) {
        paused.remove(receive);
    }

    private boolean isBackpressured() {
        return queuedBytes > limits.pauseBytes() || isCrowded();
    }

    private boolean isCrowded() {
        return queuedBytes > FAIR_BYTES
                && (loop.isOutboundFull() || connection.memory().isShort());
    }

    // ---- once a second

    void checkTimeouts() {
        checkResponses();
        checkRequests();
        checkIdle();
        while (!isBackpressured() && !paused.isEmpty()) paused.removeFirst().run();
    }

    private void checkResponses() {
        if (queuedBytes <= FAIR_BYTES || writtenBytes > SMALL_BYTES) lastDrainedNanos = loop.nanos();
        writtenBytes = 0;
        long stalledNanos = loop.nanos() - lastDrainedNanos;
        if (queuedBytes > limits.outboundBytes())
            close(ServerMetric.CLIENT_STALLED_CLOSED, queuedBytes + " bytes of responses are unread");
        else if (stalledNanos > STALL_TIMEOUT_NANOS && loop.isOutboundFull())
            close(ServerMetric.CLIENT_STALLED_CLOSED, "not reading responses while outbound-total is reached");
        else if (stalledNanos > limits.stalled().toNanos())
            close(ServerMetric.CLIENT_STALLED_CLOSED, "has read nothing for " + limits.stalled());
    }

    private void checkRequests() {
        long incompleteNanos = connection.calls().stream()
                .mapToLong(call -> call.reader().incompleteNanos())
                .max()
                .orElse(0);
        if (hasAdvanced) lastAdvancedNanos = loop.nanos();
        hasAdvanced = false;
        long silentNanos = Math.min(incompleteNanos, loop.nanos() - lastAdvancedNanos);
        if (incompleteNanos > limits.frameDeadline().toNanos())
            close(ServerMetric.CLIENT_FRAMES_SLOW, "a request did not complete within " + limits.frameDeadline());
        else if (silentNanos > STALL_TIMEOUT_NANOS && loop.hasWaitingRequests())
            close(
                    ServerMetric.CLIENT_INBOUND_FULL,
                    "an incomplete request holds memory that other requests are waiting for");
    }

    /// Pings a silent client, and closes the connection if it does not respond. Also closes a connection that has
    /// not completed its handshake in time, or has had no calls for the idle timeout.
    private void checkIdle() {
        long now = loop.nanos();
        long idleNanos = limits.idle().toNanos();
        if (hasRead) lastReadNanos = now;
        if (hasCalled || !connection.calls().isEmpty()) lastCallNanos = now;
        isPinged &= !hasRead;
        hasRead = false;
        hasCalled = false;
        if (!isHandshakeDone && now - openedNanos > limits.frameDeadline().toNanos())
            close(ServerMetric.CLIENT_FRAMES_SLOW, "the handshake did not complete within " + limits.frameDeadline());
        else if (isPinged && now - lastReadNanos > idleNanos)
            close(ServerMetric.CLIENT_IDLE_CLOSED, "did not respond to a ping");
        else if (!isPinged && now - lastReadNanos > idleNanos / 2) {
            isPinged = true;
            connection.ping(0);
        } else if (now - lastCallNanos > idleNanos) connection.closeGracefully();
    }

    private void close(Metric metric, String why) {
        if (!connection.context().channel().isOpen()) return;
        loop.meter().add(metric, 1);
        loop.rejections()
                .rejected("client connection closed", connection.client().remote(), why);
        connection.closeNow();
    }
}
