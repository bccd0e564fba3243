// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.answer.MessagePage.BodyText;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.compression.CompressorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class CompressedBodiesTest {
    private static final String TEXT =
            IntStream.range(0, 3_000).mapToObj(i -> "größe " + i).collect(Collectors.joining("\n"));

    /// As a node returns at most `maxBytes` of what the official client compressed.
    private static BodyText stored(byte[] body, CompressionType type, int maxBytes) throws IOException {
        var packed = CompressorFactory.getCompressor(type).compress(body, 5);
        return new BodyText(
                HexFormat.of().formatHex(packed, 0, Math.min(maxBytes, packed.length)),
                type.name().toLowerCase(Locale.ROOT),
                packed.length,
                packed.length <= maxBytes);
    }

    @ParameterizedTest
    @EnumSource
    void a_body_compressed_by_the_official_client_is_decompressed(CompressionType type) throws Exception {
        assertThat(CompressedBodies.text(stored(TEXT.getBytes(UTF_8), type, 1 << 16)))
                .contains(TEXT);
    }

    @Test
    void the_beginning_of_a_long_body_gives_the_beginning_of_its_text() throws Exception {
        assertThat(TEXT)
                .startsWith(CompressedBodies.text(stored(TEXT.getBytes(UTF_8), CompressionType.ZLIB, 2048))
                        .orElseThrow());
    }

    @Test
    void a_huge_body_is_truncated_and_a_binary_one_yields_no_text() throws Exception {
        var huge = "x".repeat(CompressedBodies.MAX_BYTES + 1).getBytes(UTF_8);
        assertThat(CompressedBodies.text(stored(huge, CompressionType.ZLIB, 2048))
                        .orElseThrow())
                .hasSize(CompressedBodies.MAX_BYTES);
        assertThat(CompressedBodies.text(stored(new byte[5_000], CompressionType.ZLIB, 2048)))
                .isEmpty();
        assertThat(CompressedBodies.text(new BodyText("00ff", "lz4", 2, true))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void a_whole_body_is_unpacked_up_to_a_limit(CompressionType type) throws Exception {
        var body = TEXT.getBytes(UTF_8);
        var packed = CompressorFactory.getCompressor(type).compress(body, 5);
        var name = type.name().toLowerCase(Locale.ROOT);
        assertThat(CompressedBodies.whole(name, packed, body.length)).isEqualTo(body);
        assertThatThrownBy(() -> CompressedBodies.whole(name, packed, body.length - 1))
                .hasMessageContaining("more than");
    }
}
