// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Meter;
import io.trijet.runtime.metrics.ServerMetric;
import io.trijet.runtime.text.RejectionLog;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Accounts for the memory of a node's client connections, across both protocols and all event loops. Thread-safe.
///
/// Their heap objects count in the share `CLIENTS`, and a connection that does not fit is closed. Their buffers count
/// in the share `NETWORK`. Above three quarters of that share, clients with unread responses are paused; above the
/// whole share, the connections that hold the most are closed. Their loops free that memory a little later, and until
/// then reads on all connections are throttled.
public final class ClientPortMemory {
    /// The buffer usage above which a connection is closed as soon as its buffers grow during a severe memory
    /// shortage. Connections below it are closed only if they are among the largest.
    private static final int LIGHT_BYTES = 8 << 10;
    /// The maximum heap memory to reclaim per second by closing connections. It is limited because closing takes
    /// time on the event loops.
    private static final int REPAID_BYTES = 4 << 20;

    private final MemoryBudget budget;
    private final MemoryAccount objects;
    private final MemoryAccount buffers;
    private final long limitBytes;
    private final Meter meter;
    private final RejectionLog rejections;
    private final ThrottledReads reads = new ThrottledReads(this::isExceeded);
    private final Set<ConnectionMemory> open = ConcurrentHashMap.newKeySet();

    /// The total buffer size of the connections that are not being closed.
    private final AtomicLong stayingBytes = new AtomicLong();

    private final AtomicBoolean isLoanWatched = new AtomicBoolean();

    public ClientPortMemory(MemoryBudget budget, Meter meter, RejectionLog rejections) {
        this.budget = budget;
        objects = budget.connections();
        buffers = budget.open(MemoryHolder.CLIENT_BUFFERS);
        limitBytes = budget.limitBytes(MemoryShare.NETWORK);
        this.meter = meter;
        this.rejections = rejections;
    }

    /// Starts accounting for a new connection, and attaches the account to the channel for `ConnectionMemory.of`.
    public ConnectionMemory open(Channel channel) {
        channel.config().setAllocator(BufferPool.ALLOCATOR).setRecvByteBufAllocator(reads);
        var connection = new ConnectionMemory(this, channel);
        channel.attr(ConnectionMemory.KEY).set(connection);
        open.add(connection);
        channel.closeFuture().addListener(_ -> {
            open.remove(connection);
            connection.closed();
        });
        return connection;
    }

    boolean isShort() {
        return stayingBytes.get() > limitBytes / 4 * 3;
    }

    private boolean isExceeded() {
        return buffers.heldBytes() > limitBytes;
    }

    /// Returns whether there is enough heap for a connection's state. Connections share their memory limit with
    /// client registrations, but are guaranteed a minimum, so that an operator can still connect when registrations
    /// have used it up.
    boolean admitsObjects(Channel channel, long bytes) {
        if (objects.admits(bytes)) return true;
        meter.add(ServerMetric.CLIENT_CONNECTIONS_REFUSED, 1);
        rejections.rejected("client connection rejected", channel.remoteAddress(), objects.reject());
        return false;
    }

    /// Starts the periodic task that reclaims heap from connections, the first time they exceed their guaranteed
    /// minimum. Memory above that minimum is only borrowed, so the task closes connections when other components
    /// need it back. Any event loop will do, because all live as long as the node.
    void scheduleReclaim(EventLoop loop) {
        if (objects.heldBytes() <= objects.minimumBytes() || isLoanWatched.getAndSet(true)) return;
        var _ = loop.scheduleWithFixedDelay(this::reclaimExcess, 1, 1, TimeUnit.SECONDS);
    }

    private void reclaimExcess() {
        long heldBytes = objects.heldBytes();
        long keptBytes = Math.max(objects.minimumBytes(), heldBytes - Math.min(budget.overdueBytes(), REPAID_BYTES));
        for (var connection : Heaviest.of(open, ConnectionMemory::objectBytes, heldBytes, keptBytes))
            if (connection.evict())
                rejections.rejected(
                        "client connection closed", connection.channel().remoteAddress(), objects.reject());
    }

    void addObjects(long bytes) {
        objects.reserve(bytes);
    }

    void addBuffers(long bytes) {
        buffers.reserve(bytes);
    }

    void addStaying(long bytes) {
        stayingBytes.addAndGet(bytes);
    }

    /// Called when a connection's buffers have grown. If all buffers together exceed the limit, closes the largest
    /// connections. Their memory is freed asynchronously, so if usage passes 125 % of the limit meanwhile, the
    /// growing connection is closed too, unless it is small.
    void grew(ConnectionMemory connection) {
        if (stayingBytes.get() > limitBytes) evictHeaviest();
        if (buffers.heldBytes() > limitBytes / 4 * 5 && connection.stayingBytes() > LIGHT_BYTES) evict(connection);
    }

    private synchronized void evictHeaviest() {
        Heaviest.of(open, ConnectionMemory::stayingBytes, stayingBytes.get(), limitBytes)
                .forEach(this::evict);
    }

    private void evict(ConnectionMemory connection) {
        if (connection.evict())
            rejections.rejected("client connection closed", connection.channel().remoteAddress(), buffers.reject());
    }
}
