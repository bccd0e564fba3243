// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A FUSE file system of one file, which holds a disk image and delays its reads. One thread receives requests, and
/// another completes reads when they are due, so any number can wait at once.
///
/// The messages are those of `linux/fuse.h`, version 7.31:
///
/// ```
///           0        4        8        16       40   48       56     60  80
/// request   ├ length ┼ opcode ┼ unique ┼ caller ┼ fh ┼ offset ┼ size ┼ … ┼ data to write ┤
/// response  ├ length ┼ -errno ┼ unique ┼ body ┤
/// ```
final class DelayedFile {
    private static final int OPCODE = 4;
    private static final int UNIQUE = 8;
    private static final int BODY = 16;
    private static final int OFFSET = 48;
    private static final int SIZE = 56;
    private static final int DATA = 80;

    private static final int FORGET = 2;
    private static final int GETATTR = 3;
    private static final int OPEN = 14;
    private static final int READ = 15;
    private static final int WRITE = 16;
    private static final int INIT = 26;
    private static final int INTERRUPT = 36;
    private static final int BATCH_FORGET = 42;

    private static final int EIO = 5;
    private static final int ENOSYS = 38;
    private static final int PR_SET_IO_FLUSHER = 57;
    private static final int POSIX_FADV_WILLNEED = 3;
    private static final int FOPEN_DIRECT_IO = 1;
    private static final int REGULAR_FILE_OF_OWNER = 0x8180;

    /// `FUSE_ASYNC_READ`, `FUSE_BIG_WRITES`, `FUSE_ASYNC_DIO` and `FUSE_MAX_PAGES`.
    private static final int CAPABILITIES = 1 | (1 << 5) | (1 << 15) | (1 << 22);

    private static final short MAX_REQUESTS = 256;
    private static final short MAX_PAGES = 256;
    private static final int MAX_BYTES = 1 << 20;

    private final int fuse = Libc.open(Path.of("/dev/fuse"), Libc.O_RDWR);
    private final int image;
    private final long imageBytes;
    private final ReadSchedule schedule;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().factory());
    private final MemorySegment request = buffer();
    private final MemorySegment response = buffer();
    private final MemorySegment delayedResponse = buffer();

    DelayedFile(Path imageFile, ReadSchedule schedule) throws IOException {
        this.image = Libc.open(imageFile, Libc.O_RDWR);
        this.imageBytes = Files.size(imageFile);
        this.schedule = schedule;
        if (fuse < 0 || image < 0) throw new IOException("cannot open " + (fuse < 0 ? "/dev/fuse" : imageFile));
    }

    private static MemorySegment buffer() {
        return Arena.global().allocate(DATA + MAX_BYTES, Long.BYTES);
    }

    /// Mounts this over an existing file, and serves it until the kernel releases it.
    void mount(Path file) throws IOException {
        try (var arena = Arena.ofConfined()) {
            long type = arena.allocateFrom("fuse").address();
            var options =
                    arena.allocateFrom("fd=" + fuse + ",rootmode=100000,user_id=0,group_id=0,max_read=" + MAX_BYTES);
            if (Libc.call("mount", type, arena.allocateFrom(file.toString()).address(), type, 0, options.address()) < 0)
                throw new IOException("cannot mount a FUSE file system, which needs CAP_SYS_ADMIN");
        }
        Thread.ofPlatform().name("fuse").start(this::serve);
    }

    private void serve() {
        // When memory is short, this thread must not wait for the dirty pages that only it can write.
        Libc.call("prctl", PR_SET_IO_FLUSHER, 1);
        try {
            while (Libc.call("read", fuse, request.address(), request.byteSize()) > 0) handle();
        } finally {
            // Closing fails all pending and later requests, which would otherwise wait forever.
            Libc.call("close", fuse);
        }
    }

    private void handle() {
        long unique = request.get(ValueLayout.JAVA_LONG, UNIQUE);
        long offset = request.get(ValueLayout.JAVA_LONG, OFFSET);
        int size = request.get(ValueLayout.JAVA_INT, SIZE);
        switch (request.get(ValueLayout.JAVA_INT, OPCODE)) {
            case INIT -> respond(unique, limits());
            case GETATTR -> respond(unique, attributes());
            case OPEN -> respond(unique, body(16).putLong(0).putInt(FOPEN_DIRECT_IO));
            case READ -> scheduleRead(unique, offset, size);
            case WRITE -> write(unique, offset, size);
            case FORGET, BATCH_FORGET, INTERRUPT -> {}
            // This includes fsync, which the kernel then treats as successful.
            default -> send(response, unique, ENOSYS, 0);
        }
    }

    /// Encodes `fuse_init_out`.
    private static ByteBuffer limits() {
        var body = body(64).putInt(7).putInt(31).putInt(0).putInt(CAPABILITIES);
        return body.putShort(MAX_REQUESTS)
                .putShort(MAX_REQUESTS)
                .putInt(MAX_BYTES)
                .putInt(1)
                .putShort(MAX_PAGES);
    }

    /// Encodes `fuse_attr_out`: the seconds of validity, inode, size, mode and number of links.
    private ByteBuffer attributes() {
        var body = body(104).putLong(0, Integer.MAX_VALUE).putLong(16, 1).putLong(24, imageBytes);
        return body.putInt(76, REGULAR_FILE_OF_OWNER).putInt(80, 1);
    }

    private void scheduleRead(long unique, long offset, int size) {
        long nanos = schedule.add(size, System.nanoTime());
        if (nanos == 0) {
            read(response, unique, offset, size);
        } else {
            // If the image is not cached either, its disk works during the delay.
            Libc.call("posix_fadvise", image, offset, size, POSIX_FADV_WILLNEED);
            var _ = timer.schedule(() -> read(delayedResponse, unique, offset, size), nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void read(MemorySegment buffer, long unique, long offset, int size) {
        int count = Libc.call("pread", image, buffer.address() + BODY, size, offset);
        send(buffer, unique, count < 0 ? EIO : 0, Math.max(0, count));
    }

    private void write(long unique, long offset, int size) {
        if (Libc.call("pwrite", image, request.address() + DATA, size, offset) == size)
            respond(unique, body(8).putInt(size));
        else send(response, unique, EIO, 0);
    }

    private static ByteBuffer body(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    }

    private void respond(long unique, ByteBuffer body) {
        response.asSlice(BODY).copyFrom(MemorySegment.ofBuffer(body.clear()));
        send(response, unique, 0, body.capacity());
    }

    private void send(MemorySegment buffer, long unique, int errno, int bodyBytes) {
        buffer.set(ValueLayout.JAVA_INT, 0, BODY + bodyBytes);
        buffer.set(ValueLayout.JAVA_INT, OPCODE, -errno);
        buffer.set(ValueLayout.JAVA_LONG, UNIQUE, unique);
        Libc.call("write", fuse, buffer.address(), (long) BODY + bodyBytes);
    }
}
