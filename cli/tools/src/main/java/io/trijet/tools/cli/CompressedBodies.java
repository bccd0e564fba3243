// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import com.github.luben.zstd.ZstdInputStream;
import io.trijet.api.answer.MessagePage.BodyText;
import io.trijet.protocol.text.Units;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4FrameInputStream;

/// Decompresses bodies that clients compressed, since nodes return them as stored. Pure.
///
/// The result is bounded, because a few bytes can decompress to very many.
final class CompressedBodies {
    static final int MAX_BYTES = 64 * 1024;

    private CompressedBodies() {}

    /// Decompresses the start of a body in a message listing. Returns empty if the body is not compressed, is
    /// corrupt, or is not text.
    static Optional<String> text(BodyText body) {
        if (!Set.of("zlib", "lz4", "zstd").contains(body.encoding())) return Optional.empty();
        var unpacked = new ByteArrayOutputStream();
        var some = new byte[512];
        try (var input = unpacking(body.encoding(), HexFormat.of().parseHex(body.text()))) {
            while (unpacked.size() < MAX_BYTES) {
                int count = input.read(some, 0, Math.min(some.length, MAX_BYTES - unpacked.size()));
                if (count < 0) break;
                unpacked.write(some, 0, count);
            }
        } catch (IOException | RuntimeException _) {
            // A node truncates long bodies, so an error is expected for those: keep the bytes decompressed so far.
            if (body.isWhole()) return Optional.empty();
        }
        return decoded(unpacked.toByteArray());
    }

    /// Decompresses an entire body. Throws if it is corrupt or the result exceeds `maxBytes`.
    static byte[] whole(String compression, byte[] packed, int maxBytes) throws IOException {
        try (var input = unpacking(compression, packed)) {
            var bytes = input.readNBytes(maxBytes);
            if (input.read() >= 0) throw new IOException("it has more than " + Units.BYTES.format(maxBytes));
            return bytes;
        } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static InputStream unpacking(String compression, byte[] bytes) throws IOException {
        var packed = new ByteArrayInputStream(bytes);
        return switch (compression) {
            case "lz4" -> new LZ4FrameInputStream(packed);
            case "zstd" -> new ZstdInputStream(packed);
            default -> new InflaterInputStream(packed);
        };
    }

    /// Decodes UTF-8 that may end in the middle of a character. Returns empty if the bytes are not text.
    private static Optional<String> decoded(byte[] bytes) {
        var text = CharBuffer.allocate(bytes.length);
        var result = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), text, false);
        var string = text.flip().toString();
        boolean isBinary = string.chars().anyMatch(c -> c < ' ' && c != '\n' && c != '\r' && c != '\t');
        return result.isError() || isBinary || string.isEmpty() ? Optional.empty() : Optional.of(string);
    }
}
