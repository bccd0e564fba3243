// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `FAILED` in a data directory: the node's `LastFailure`, or blanks.
///
/// It is open, and as long as it will ever be, while the node runs: a full disk takes it, and so does a process that
/// may open no more files. It is never forced, since only the process ends. A disk that does not give it keeps no node
/// from starting. Any thread.
final class FailureFile implements AutoCloseable {
    static final String NAME = "FAILED";
    static final int BYTES = 1024;
    private static final Logger LOG = LoggerFactory.getLogger(FailureFile.class);

    private final Optional<FileChannel> file;

    private FailureFile(Optional<FileChannel> file) {
        this.file = file;
    }

    static FailureFile open(Path data) {
        try {
            var file = FileChannel.open(
                    data.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            var opened = new FailureFile(Optional.of(file));
            if (file.size() != BYTES) opened.replace("");
            return opened;
        } catch (IOException e) {
            LOG.warn("if this node fails, its next run will not know why: {}", e.toString());
            return new FailureFile(Optional.empty());
        }
    }

    void write(LastFailure failure) {
        replace(failure.line());
    }

    /// The node was stopped in order.
    void clear() {
        replace("");
    }

    private void replace(String line) {
        if (file.isEmpty()) return;
        try {
            put(file.get(), line);
        } catch (IOException e) {
            LOG.warn("the next run will not know why this one ended: {}", e.toString());
        }
    }

    private static void put(FileChannel file, String line) throws IOException {
        var bytes = new byte[BYTES];
        Arrays.fill(bytes, (byte) ' ');
        var text = line.getBytes(StandardCharsets.UTF_8);
        System.arraycopy(text, 0, bytes, 0, Math.min(text.length, BYTES - 1));
        bytes[BYTES - 1] = '\n';
        var source = ByteBuffer.wrap(bytes);
        while (source.hasRemaining()) file.write(source, source.position());
    }

    @Override
    public void close() throws IOException {
        if (file.isPresent()) file.get().close();
    }
}
