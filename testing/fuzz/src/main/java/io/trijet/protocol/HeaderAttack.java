// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.fuzz.input.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Fuzzes single headers in one of their two encodings, without a frame.
public final class HeaderAttack implements FuzzTarget {
    private static final MemorySegment NO_BODY = MemorySegment.ofArray(new byte[0]);
    private static final String[] JSON_SEEDS = {
        "{\"code\":310,\"flag\":0,\"language\":\"JAVA\",\"opaque\":7,\"version\":513,\"extFields\":{\"a\":\"pg\",\"b\":\"T\","
                + "\"e\":3,\"m\":null,\"x\":\"\\u00e9\\ud83d\\ude00\\n\\x41\"},\"remark\":\"why\"}",
        "{ \"code\" : \"-1\" , \"other\" : [ { \"deep\" : [ true , null , 1.5e3 ] } ] , \"remark\" : null }"
    };

    private final HeaderEncoding encoding;

    private HeaderAttack(HeaderEncoding encoding) {
        this.encoding = encoding;
    }

    public static HeaderAttack json() {
        return new HeaderAttack(HeaderEncoding.JSON);
    }

    public static HeaderAttack binary() {
        return new HeaderAttack(HeaderEncoding.ROCKETMQ);
    }

    @Override
    public void attack(byte[] input) throws Exception {
        Frame frame;
        try {
            frame = switch (encoding) {
                case JSON -> readJson(input);
                case ROCKETMQ -> BinaryHeader.decode(input, NO_BODY, Limits.DEFAULT);
            };
        } catch (MalformedFrameException e) {
            return;
        }
        RoundTrip.check(frame);
        RequestAttack.decode(frame);
    }

    @Override
    public List<byte[]> seeds() throws Exception {
        var seeds = new ArrayList<byte[]>();
        for (var json : JSON_SEEDS) {
            var header = json.getBytes(StandardCharsets.UTF_8);
            var read = readJson(header);
            seeds.add(encoding == HeaderEncoding.JSON ? header : binary(read));
        }
        return seeds;
    }

    /// Reads a header that is followed by stale bytes, as in a reused buffer.
    private static Frame readJson(byte[] header) throws MalformedFrameException {
        var buffer = Arrays.copyOf(header, 2 * header.length);
        System.arraycopy(header, 0, buffer, header.length, header.length);
        return new JsonHeaderReader()
                .begin(buffer, header.length, Limits.DEFAULT)
                .read(NO_BODY);
    }

    private static byte[] binary(Frame frame) {
        var written = FrameCodec.encode(new Frame(
                        HeaderEncoding.ROCKETMQ,
                        frame.code(),
                        frame.language(),
                        frame.version(),
                        frame.opaque(),
                        frame.flag(),
                        frame.remark(),
                        frame.fields(),
                        NO_BODY))
                .toArray(ValueLayout.JAVA_BYTE);
        return Arrays.copyOfRange(written, FrameCodec.PREFIX_BYTES, written.length);
    }
}
