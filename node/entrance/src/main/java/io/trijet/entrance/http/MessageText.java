// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.MessagePage;
import io.trijet.api.answer.MessagePage.BodyText;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.StoredMessage;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Renders the beginning of a message's body for display. Pure.
final class MessageText {
    /// The compression algorithms, indexed by their number in a message's flags. Clients before RocketMQ 5 support
    /// only zlib, and leave the number 0.
    private static final List<String> COMPRESSIONS = List.of("zlib", "lz4", "zstd", "zlib");

    private MessageText() {}

    static BodyText of(StoredMessage message, int maxBytes) {
        long stored = message.body().byteSize();
        boolean isWhole = stored <= maxBytes;
        var bytes = message.body().asSlice(0, Math.min(stored, maxBytes)).toArray(ValueLayout.JAVA_BYTE);
        return compression(message)
                .map(name -> new BodyText(HexFormat.of().formatHex(bytes), name, stored, isWhole))
                .orElseGet(() -> text(bytes, stored, isWhole));
    }

    static MessagePage.StoredBody whole(StoredMessage message) {
        return new MessagePage.StoredBody(
                Base64.getEncoder().encodeToString(message.body().toArray(ValueLayout.JAVA_BYTE)),
                compression(message));
    }

    private static Optional<String> compression(StoredMessage message) {
        if ((message.sysFlag() & MessageSysFlag.COMPRESSED) == 0) return Optional.empty();
        int kind = (message.sysFlag() & MessageSysFlag.COMPRESSION_MASK) >> 8;
        return Optional.of(kind < COMPRESSIONS.size() ? COMPRESSIONS.get(kind) : "compressed");
    }

    private static BodyText text(byte[] bytes, long stored, boolean isWhole) {
        var decoder = StandardCharsets.UTF_8
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
        var text = CharBuffer.allocate(bytes.length);
        // A truncated body may end in the middle of a multibyte character.
        var result = decoder.decode(ByteBuffer.wrap(bytes), text, isWhole);
        if (result.isError() || isBinary(text.flip()))
            return new BodyText(HexFormat.of().formatHex(bytes), "hex", stored, isWhole);
        return new BodyText(text.toString(), "utf-8", stored, isWhole);
    }

    private static boolean isBinary(CharBuffer text) {
        return text.chars().anyMatch(letter -> letter < ' ' && letter != '\n' && letter != '\r' && letter != '\t');
    }
}
