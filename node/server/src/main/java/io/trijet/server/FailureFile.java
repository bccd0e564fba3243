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

/// The file `FAILED` in a data directory, which holds the node's `LastFailure` or only spaces.
///
/// It is kept open and at its full size while the node runs, so it can be written even if the disk is full or the
/// process is out of file descriptors. It is never fsynced, since it only has to survive the process. An I/O error on
/// it does not prevent a node from starting. Thread-safe.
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
            LOG.warn("cannot record failures of this node for its next start: {}", e.toString());
            return new FailureFile(Optional.empty());
        }
    }

    void write(LastFailure failure) {
        replace(failure.line());
    }

    /// Erases the recorded failure after a clean shutdown.
    void clear() {
        replace("");
    }

    private void replace(String line) {
        if (file.isEmpty()) return;
        try {
            put(file.get(), line);
        } catch (IOException e) {
            LOG.warn("cannot record how this run ended for the next start: {}", e.toString());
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
