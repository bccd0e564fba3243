// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.ssl.SslHandler;
import io.trijet.runtime.buffer.BufferPool;
import io.trijet.runtime.pagecache.MappedWrites;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The output of one connection: collects bytes during a pass of its event loop and writes them together at
/// the end.
///
/// Owned by the channel's loop, except for `queuedBytes`. Bytes are copied once, into a buffer that grows to
/// `CHUNK`; long bodies are sent without a copy. Has no limit of its own: the owner checks `queuedBytes`
/// before adding.
public final class SocketWriter {

    /// The buffer size at which the collected bytes are passed to the channel and a new buffer is started.
    static final int CHUNK = 64 * 1024;

    /// The minimum size of a body that is sent without copying. From this size on, an extra buffer in the system
    /// call is cheaper than a copy.
    static final int BORROW_FROM = 8 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(SocketWriter.class);
    private static final int FIRST_SIZE = 1024;

    private final Channel channel;
    private final EventLoopPass passEnd;
    private final Executor inbox;
    private final AtomicLong queued = new AtomicLong();
    /// The buffer that collects outgoing bytes; null while there are none.
    private @Nullable ByteBuf gathering;

    private boolean isWriteScheduled;
    private long sent;
    private long borrowed;

    private LongPredicate memory = _ -> true;
    /// The number of bytes that were queued without copying (`addBorrowed`), but that TLS has copied to encrypt
    /// them.
    private long encryptedBytes;
    private int gatheringBytes;
    private boolean isDropping;

    SocketWriter(Channel channel, EventLoopPass passEnd, Executor inbox) {
        this.inbox = inbox;
        this.channel = channel;
        this.passEnd = passEnd;
    }

    /// Sets the callback that receives each change in the writer's memory use. Once the callback returns false, the
    /// connection is about to be closed, and nothing more is sent.
    public void countIn(LongPredicate account) {
        memory = account;
    }

    private void count(long bytes) {
        if (!memory.test(bytes)) isDropping = true;
    }

    /// Returns the number of bytes that were added but not yet written to the socket. Thread-safe.
    public long queuedBytes() {
        return queued.get();
    }

    /// Returns the number of queued bytes that were copied and so use memory. Must be called on the channel's loop.
    public long copiedBytes() {
        return queued.get() - borrowed;
    }

    /// Returns the number of bytes written to the socket. Must be called on the channel's loop.
    public long sentBytes() {
        return sent;
    }

    /// Queues a copy of `bytes` in chunks, because one large buffer could take twice its size from the pool.
    public void add(MemorySegment bytes) {
        if (isClosed()) return;
        for (int at = 0; at < bytes.byteSize(); at += CHUNK) {
            int size = (int) Math.min(CHUNK, bytes.byteSize() - at);
            SegmentCopy.append(reserve(size), bytes, at, size);
        }
    }

    /// Runs `task` on the channel's loop. If the task fails, a frame may be incomplete, so the channel is closed.
    /// Thread-safe.
    public void onLoop(Runnable task) {
        inbox.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException | OutOfMemoryError e) {
                fail(e);
            }
        });
    }

    private void fail(Throwable why) {
        LOG.warn("connection failed while writing remote={}", channel.remoteAddress(), why);
        var _ = channel.close();
    }

    /// Returns whether a body is eligible for zero-copy sending by `addBorrowed`. All its parts must be off-heap,
    /// because heap memory that is retained until it is sent would not be accounted for.
    public static boolean borrows(List<MemorySegment> body) {
        for (var part : body) if (!part.isNative()) return false;
        return true;
    }

    /// Queues the parts of `body` after the collected bytes. The parts must stay valid until `whenDone` runs.
    public void addBorrowed(List<MemorySegment> body, Runnable whenDone) {
        if (!borrows(body)) {
            body.forEach(this::add);
            whenDone.run();
            return;
        }
        var left = new AtomicInteger(body.size() + 1);
        Runnable partDone = () -> {
            if (left.decrementAndGet() == 0) whenDone.run();
        };
        for (var part : body) addBorrowed(part, partDone);
        partDone.run();
    }

    private void addBorrowed(MemorySegment body, Runnable whenDone) {
        if (isClosed()) {
            whenDone.run();
        } else if (body.byteSize() < BORROW_FROM) {
            add(body);
            whenDone.run();
        } else {
            handOver();
            count(BufferPool.MIN_WRITE_BYTES);
            var rest = body;
            while (rest.byteSize() > MappedWrites.WINDOW_BYTES && !hasTls()) {
                var _ = writeBorrowed(rest.asSlice(0, MappedWrites.WINDOW_BYTES));
                rest = rest.asSlice(MappedWrites.WINDOW_BYTES);
            }
            writeBorrowed(rest).addListener(_ -> {
                count(-BufferPool.MIN_WRITE_BYTES);
                whenDone.run();
            });
            scheduleWrite();
        }
    }

    /// Counts each write by itself, as Netty does. If `queuedBytes` were still high when the channel becomes
    /// writable, nothing would resume the client's requests.
    private ChannelFuture writeBorrowed(MemorySegment part) {
        long size = part.byteSize();
        queued.addAndGet(size);
        borrowed += size;
        // TLS copies the body at the end of this pass, while its pages are still cached.
        var written = hasTls()
                ? channel.write(Unpooled.wrappedBuffer(part.asByteBuffer()))
                : MappedWrites.write(channel, part);
        return written.addListener(_ -> {
            onSent(size);
            borrowed -= size;
            encrypted(Math.max(0, encryptedBytes - size));
        });
    }

    private boolean hasTls() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    private void encrypted(long bytes) {
        count(bytes - encryptedBytes);
        encryptedBytes = bytes;
    }

    /// Reserves space, and returns a buffer into which the caller must immediately write exactly `bytes` bytes.
    ByteBuf reserve(int bytes) {
        if (gathering != null && gathering.readableBytes() + bytes > CHUNK) handOver();
        if (gathering == null) gathering = channel.alloc().ioBuffer(Math.max(FIRST_SIZE, bytes));
        int capacity = Math.max(
                BufferPool.MIN_WRITE_BYTES, gathering.ensureWritable(bytes).capacity());
        count(capacity - gatheringBytes);
        gatheringBytes = capacity;
        queued.addAndGet(bytes);
        scheduleWrite();
        return gathering;
    }

    boolean isClosed() {
        return isDropping || !channel.isActive();
    }

    private void scheduleWrite() {
        if (isWriteScheduled) return;
        isWriteScheduled = true;
        passEnd.write(this::writeAll);
    }

    private void handOver() {
        var full = gathering;
        if (full == null) return;
        gathering = null;
        int size = full.readableBytes();
        int capacity = gatheringBytes;
        gatheringBytes = 0;
        channel.write(full).addListener(_ -> {
            onSent(size);
            count(-capacity);
        });
    }

    private void onSent(long bytes) {
        queued.addAndGet(-bytes);
        sent += bytes;
    }

    /// Writes the collected bytes now.
    public void writeAll() {
        isWriteScheduled = false;
        try {
            handOver();
            if (borrowed > 0 && hasTls()) encrypted(borrowed);
            if (!isDropping) channel.flush();
        } catch (RuntimeException e) {
            fail(e);
        }
    }
}
