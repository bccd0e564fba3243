// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.buffer;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/// One client connection's part of the `ClientPortMemory`.
///
/// Its objects are counted on its loop, and released when it closes. Buffers may be counted from any thread. The code
/// that adds a buffer must subtract it again, even after the connection has closed.
public final class ConnectionMemory {
    static final AttributeKey<ConnectionMemory> KEY = AttributeKey.valueOf(ConnectionMemory.class.getName());

    private final ClientPortMemory all;
    private final Channel channel;
    private final AtomicLong objectBytes = new AtomicLong();

    // The total size of this connection's buffers. Guarded by this object's lock.
    private long bufferBytes;
    private volatile boolean isClosing;

    ConnectionMemory(ClientPortMemory all, Channel channel) {
        this.all = all;
        this.channel = channel;
    }

    public static ConnectionMemory of(Channel client) {
        return Objects.requireNonNull(client.attr(KEY).get(), "not a client connection");
    }

    Channel channel() {
        return channel;
    }

    /// Reserves heap memory for the connection's objects. If there is no room, closes the connection and returns
    /// false.
    public boolean admitObjects(long bytes) {
        if (isClosing) return false;
        if (!all.admitsObjects(channel, bytes)) {
            evict();
            return false;
        }
        objectBytes.addAndGet(bytes);
        all.addObjects(bytes);
        all.scheduleReclaim(channel.eventLoop());
        return true;
    }

    long objectBytes() {
        return objectBytes.get();
    }

    void releaseObjects(long bytes) {
        long released = Math.min(bytes, objectBytes());
        objectBytes.addAndGet(-released);
        all.addObjects(-released);
    }

    /// Records a change in buffer size; negative if the buffers shrank. Returns false once the connection is
    /// closing and must add no more.
    public boolean addBuffers(long bytes) {
        if (bytes != 0) count(bytes);
        if (bytes > 0) all.grew(this);
        return !isClosing;
    }

    private synchronized void count(long bytes) {
        bufferBytes += bytes;
        assert bufferBytes >= 0 : "a connection's buffers hold " + bufferBytes + " bytes";
        all.addBuffers(bytes);
        if (!isClosing) all.addStaying(bytes);
    }

    /// Creates a gauge that counts one resizable buffer towards this connection.
    public BufferGauge newGauge() {
        return new BufferGauge(this::addBuffers);
    }

    /// Returns whether the buffers of all connections together are near their limit.
    public boolean isShort() {
        return all.isShort();
    }

    public boolean isClosing() {
        return isClosing;
    }

    synchronized long stayingBytes() {
        return isClosing ? 0 : bufferBytes;
    }

    /// Closes the channel, bypassing its handlers, which would first try to send queued data. Returns false if it
    /// is already closing.
    boolean evict() {
        if (!beginClosing()) return false;
        channel.eventLoop().execute(() -> {
            var first = channel.pipeline().firstContext();
            var _ = first == null ? channel.close() : first.close();
        });
        return true;
    }

    private synchronized boolean beginClosing() {
        if (isClosing) return false;
        isClosing = true;
        all.addStaying(-bufferBytes);
        return true;
    }

    void closed() {
        beginClosing();
        releaseObjects(objectBytes());
    }
}
