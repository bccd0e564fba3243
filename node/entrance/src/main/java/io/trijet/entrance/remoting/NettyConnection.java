// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.trijet.dispatch.overload.ClientWindow;
import io.trijet.dispatch.overload.SendBacklog;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.protocol.CloseDetection;
import io.trijet.runtime.SocketWriter;
import io.trijet.runtime.buffer.ConnectionMemory;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A client's socket, as a `Connection` for the broker.
///
/// Bytes pushed during a pass of the socket's loop are written together at its end; bytes from other threads
/// are copied and passed to the loop. Closing first sends what was pushed before, as far as the socket accepts
/// it, and ends the connection in a way that its client notices.
final class NettyConnection implements Connection, SendBacklog.Source {
    private static final Logger LOG = LoggerFactory.getLogger(NettyConnection.class);
    private static final Duration LINGER_TIME = Duration.ofSeconds(1);
    /// The largest response that is passed between threads as a plain heap copy, without memory accounting. Such a
    /// response needs no more heap than its request did, so it cannot increase memory use.
    private static final int SMALL_BYTES = 512;

    private final Channel channel;
    private final SocketWriter outbox;
    private final ConnectionMemory memory;
    private final Address remote;
    private final boolean isVipChannel;
    private final AtomicBoolean isLeaving = new AtomicBoolean();
    private final SendBacklog backlog = new SendBacklog();
    private final ClientWindow window;
    private LongPredicate hasRoom = _ -> true;

    /// The size of the large responses that other threads have pushed, and that the loop has not queued yet.
    private final AtomicLong inTransitBytes = new AtomicLong();
    /// The unsent bytes up to which the connection has room to spare.
    private volatile long ampleBytes;

    /// Whether the client overlooks a normal close; see `NoticeableClose`.
    private volatile boolean needsError;

    NettyConnection(Channel channel, SocketWriter outbox, ClientWindow window, boolean isVipChannel) {
        this.isVipChannel = isVipChannel;
        this.window = window;
        this.channel = channel;
        this.outbox = outbox;
        this.memory = ConnectionMemory.of(channel);
        outbox.countIn(memory::addBuffers);
        this.remote = ProxyHeader.clientOf(channel);
    }

    @Override
    public Address remote() {
        return remote;
    }

    @Override
    public int localPort() {
        return channel.localAddress() instanceof InetSocketAddress local ? local.getPort() : 0;
    }

    @Override
    public boolean isVipChannel() {
        return isVipChannel;
    }

    /// Prepares the end of the connection for what its client can detect. Must be called on the loop.
    void endFor(CloseDetection client) {
        needsError = client == CloseDetection.ERRORS_ONLY;
        if (needsError) NoticeableClose.arm(channel);
    }

    private void writeLast() {
        if (needsError) NoticeableClose.announce(channel, outbox);
        else outbox.writeAll();
    }

    @Override
    public void push(MemorySegment bytes) {
        if (channel.eventLoop().inEventLoop()) {
            add(bytes);
        } else if (bytes.byteSize() > SMALL_BYTES) {
            handOver(bytes, List.of());
        } else {
            var copy = copyOf(bytes);
            outbox.onLoop(() -> add(copy));
        }
    }

    @Override
    public void push(MemorySegment head, List<MemorySegment> body, Runnable whenDone) {
        if (channel.eventLoop().inEventLoop()) {
            pushHere(head, body, whenDone);
        } else if (!SocketWriter.borrows(body)) {
            handOver(head, body);
            whenDone.run();
        } else {
            var copy = copyOf(head);
            queueOnLoop(sizeOf(head, body), () -> pushHere(copy, body, whenDone));
        }
    }

    /// Passes a response from another thread to the socket's event loop. The copy counts towards the connection's
    /// memory limit while in transit, because the other thread may produce thousands of responses in a burst.
    private void handOver(MemorySegment head, List<MemorySegment> body) {
        int size = sizeOf(head, body);
        if (!memory.addBuffers(size)) {
            memory.addBuffers(-size);
            return;
        }
        var copy = channel.alloc().ioBuffer(size).writeBytes(head.asByteBuffer());
        for (var part : body) copy.writeBytes(part.asByteBuffer());
        queueOnLoop(size, () -> {
            memory.addBuffers(-size);
            try {
                add(MemorySegment.ofBuffer(copy.nioBuffer()));
            } finally {
                copy.release();
            }
        });
    }

    private void queueOnLoop(int size, Runnable queue) {
        inTransitBytes.addAndGet(size);
        outbox.onLoop(() -> {
            queue.run();
            inTransitBytes.addAndGet(-size);
        });
    }

    private static int sizeOf(MemorySegment head, List<MemorySegment> body) {
        return Math.toIntExact(head.byteSize()
                + body.stream().mapToLong(MemorySegment::byteSize).sum());
    }

    private void pushHere(MemorySegment head, List<MemorySegment> body, Runnable whenDone) {
        boolean isAdded = false;
        try {
            isAdded = add(head);
        } finally {
            if (!isAdded) whenDone.run();
        }
        if (isAdded) outbox.addBorrowed(body, whenDone);
    }

    /// Queues the bytes for writing. Returns false if they are dropped, in which case all later bytes are dropped
    /// too.
    private boolean add(MemorySegment bytes) {
        if (memory.isClosing() || !hasRoom.test(bytes.byteSize())) return false;
        outbox.add(bytes);
        return true;
    }

    /// Installs a check that decides from a response's size whether it may be queued. When the check rejects a
    /// response, it must close the connection and reject all later ones. Must be called on the event loop.
    void limitWith(LongPredicate room) {
        hasRoom = room;
    }

    /// Offers a quarter of the limit for unsent bytes as `spareBytes`. The rest is for ordinary responses.
    void spareWithin(long outboundLimitBytes) {
        ampleBytes = outboundLimitBytes / 4;
    }

    private static MemorySegment copyOf(MemorySegment bytes) {
        var copy = MemorySegment.ofArray(new byte[Math.toIntExact(bytes.byteSize())]);
        return copy.copyFrom(bytes);
    }

    @Override
    public long spareBytes() {
        return Math.max(0, ampleBytes - inTransitBytes.get() - outbox.queuedBytes());
    }

    @Override
    public void close(String why) {
        if (!channel.isActive() || isLeaving.get()) return;
        LOG.info("client connection closed remote={} reason=\"{}\"", remote, why);
        closeGracefully();
    }

    /// Closes at once because of the client's behaviour. The caller has counted or logged the reason.
    void closeNow() {
        channel.eventLoop().execute(() -> {
            writeLast();
            closeSocket();
        });
    }

    /// Pauses or resumes reading from the client. Must be called on the loop.
    void reading(boolean isOn) {
        channel.config().setAutoRead(isOn && channel.isWritable());
    }

    /// Returns true once the client has been asked to disconnect; its further input is ignored.
    boolean isLeaving() {
        return isLeaving.get();
    }

    /// Closes gracefully: shuts down the output, and closes the socket once the client has closed its end or a
    /// timeout expires. Closing a socket with unread bytes would cause a TCP reset, after which the official client
    /// lets pending sends time out instead of trying another broker at once.
    void closeGracefully() {
        if (!isLeaving.compareAndSet(false, true)) return;
        outbox.onLoop(() -> {
            writeLast();
            if (channel instanceof DuplexChannel duplex) closeOutput(duplex);
            else closeSocket();
        });
    }

    /// Closes the connection now if its client would overlook that the process stops. Thread-safe.
    void announceStop() {
        if (needsError) closeGracefully();
    }

    /// Disconnects like `closeGracefully`, but notifies the client immediately even if the socket's loop is
    /// blocked. The loop closes the socket when it runs again, and drops what the client has sent meanwhile.
    /// Thread-safe.
    void cutOff() {
        closeGracefully();
        if (needsError) SocketShutdown.reset(channel);
        else SocketShutdown.ofOutput(channel);
    }

    private void closeOutput(DuplexChannel duplex) {
        var tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) endOutput(duplex);
        else tls.closeOutbound().addListener(_ -> endOutput(duplex));
        channel.config().setAutoRead(true);
        var _ = channel.eventLoop().schedule(this::closeSocket, LINGER_TIME.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void endOutput(DuplexChannel duplex) {
        var _ = duplex.shutdownOutput();
    }

    private void closeSocket() {
        var _ = channel.close();
    }

    ConnectionMemory memory() {
        return memory;
    }

    ClientWindow window() {
        return window;
    }

    @Override
    public SendBacklog backlog() {
        return backlog;
    }

    @Override
    public void requestBegan(long size) {
        window.began(size);
    }

    @Override
    public void requestEnded(long size) {
        window.ended(size);
    }

    @Override
    public void onClosed(Lane lane, Runnable whenClosed) {
        channel.closeFuture().addListener(_ -> lane.post(whenClosed));
    }

    @Override
    public String toString() {
        return remote.toString();
    }
}
