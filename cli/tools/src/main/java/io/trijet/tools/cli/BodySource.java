// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.protocol.text.Units;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// The bodies that `send` sends, one after the other. Owned by one thread.
@FunctionalInterface
interface BodySource {
    /// The maximum body size, which is the official client's limit.
    int MAX_BYTES = 4 << 20;

    /// Returns the next body, or empty after the last one. Throws if the input is unreadable or a body is too long.
    Optional<byte[]> next() throws IOException;

    /// Returns a source of `count` bodies, which `body` generates from the zero-based message index.
    static BodySource counted(int count, IntFunction<byte[]> body) {
        var numbers = IntStream.range(0, count).iterator();
        return () -> numbers.hasNext() ? Optional.of(body.apply(numbers.nextInt())) : Optional.empty();
    }

    /// Returns a source with one body per line, without the line terminator. Empty lines are skipped, because a
    /// message needs a body.
    static BodySource lines(InputStream input) {
        var buffered = new BufferedInputStream(input);
        return () -> nextLine(buffered);
    }

    private static Optional<byte[]> nextLine(InputStream input) throws IOException {
        var line = new ByteArrayOutputStream();
        while (true) {
            int next = input.read();
            if (next >= 0 && next != '\n') {
                // Allow one extra byte for a carriage return.
                if (line.size() > MAX_BYTES) throw tooLong();
                line.write(next);
                continue;
            }
            var bytes = line.toByteArray();
            int length = bytes.length > 0 && bytes[bytes.length - 1] == '\r' ? bytes.length - 1 : bytes.length;
            if (length > MAX_BYTES) throw tooLong();
            if (length > 0) return Optional.of(Arrays.copyOf(bytes, length));
            if (next < 0) return Optional.empty();
            line.reset();
        }
    }

    /// Reads the entire input as one body.
    static byte[] whole(InputStream input) throws IOException {
        var bytes = input.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) throw tooLong();
        return bytes;
    }

    private static IOException tooLong() {
        return new IOException("a body can have at most " + Units.BYTES.format(MAX_BYTES));
    }
}
