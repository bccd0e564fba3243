// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Heads of frames that are not accepted: they tell whom to answer.
final class FrameHeadTest {
    @ParameterizedTest
    @EnumSource(HeaderEncoding.class)
    void the_head_of_a_frame_with_oversized_properties_is_still_readable(HeaderEncoding encoding) {
        for (int bytes : new int[] {Limits.DEFAULT.headerBytes(), 5 << 20}) {
            var frame = frame(encoding, Fields.of("i", "key\u0001" + "x".repeat(bytes)), Frame.ONE_WAY);
            assertRejected(frame);
            var head = FrameHead.read(frame).orElseThrow();
            assertThat(head.code()).isEqualTo(RequestCode.SEND_MESSAGE_V2);
            assertThat(head.opaque()).isEqualTo(7);
            assertThat(head.isOneWay()).isTrue();
            assertThat(head.encoding()).isEqualTo(encoding);
        }
    }

    @ParameterizedTest
    @EnumSource(HeaderEncoding.class)
    void the_head_of_a_frame_with_too_many_fields_is_still_readable(HeaderEncoding encoding) {
        var fields = Fields.builder();
        for (int i = 0; i <= Limits.DEFAULT.headerFields(); i++) fields.add("f" + i, i);
        var frame = frame(encoding, fields.build(), 0);
        assertRejected(frame);
        assertThat(FrameHead.read(frame).orElseThrow().opaque()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"code\":310,\"extFields\":{\"a\":{\"b\":1}},\"opaque\":7}",
                "{\"code\":310,\"extFields\":{\"a\":\"\\q\"},\"opaque\":7}",
                "{\"remark\":\"\\uzzzz\",\"opaque\":7,\"code\":310}"
            })
    void the_head_of_a_frame_with_an_invalid_field_is_still_readable(String header) {
        var frame = Frames.json(header);
        assertRejected(frame);
        assertThat(FrameHead.read(frame).orElseThrow().opaque()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "nonsense",
                "{}",
                "{\"opaque\":7}",
                "{\"code\":310,\"opaque\":99999999999}",
                "{\"code\":310,\"opaque\":7,\"extFields\":{\"a\":\"b}}",
                "{\"code\":310,\"opaque\":7"
            })
    void an_ambiguous_header_yields_no_head(String header) {
        assertThat(FrameHead.read(Frames.json(header))).isEmpty();
    }

    @Test
    void a_truncated_header_yields_no_head() {
        assertThat(FrameHead.read(Frames.binary(new byte[12]))).isEmpty();
        assertThat(FrameHead.read(Frames.of(2, new byte[40], 0))).isEmpty();
        assertThat(FrameHead.read(MemorySegment.ofArray(new byte[7]))).isEmpty();
        var whole = frame(HeaderEncoding.ROCKETMQ, Fields.NONE, 0).toArray(java.lang.foreign.ValueLayout.JAVA_BYTE);
        assertThat(FrameHead.read(MemorySegment.ofArray(Arrays.copyOf(whole, whole.length - 101))))
                .isEmpty();
    }

    @Test
    void a_send_is_rejected_as_an_illegal_message_and_a_pull_as_an_invalid_parameter() {
        var send = new Frame(
                HeaderEncoding.JSON,
                RequestCode.SEND_MESSAGE_V2,
                Language.JAVA,
                513,
                7,
                0,
                null,
                Fields.NONE,
                Response.NO_BODY);
        assertThat(FrameHead.rejection(send, "too large").code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(FrameHead.rejection(send, "too large").remark()).contains("too large");
        var pull = new Frame(
                HeaderEncoding.JSON,
                RequestCode.PULL_MESSAGE,
                Language.JAVA,
                513,
                7,
                0,
                null,
                Fields.NONE,
                Response.NO_BODY);
        assertThat(FrameHead.rejection(pull, "too large").code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
    }

    /// Else a header just below the limit could not be handed over to another node.
    @Test
    void reencoding_a_header_with_escapes_keeps_its_length() throws Exception {
        var header = "{\"code\":310,\"extFields\":{\"i\":\"" + "\\n\\t\\r\\b\\f\\\"\\\\\\u0001".repeat(1_000)
                + "\"},\"flag\":0,\"language\":\"JAVA\",\"opaque\":7,\"serializeTypeCurrentRPC\":\"JSON\",\"version\":513}";
        var frame = FrameCodec.decode(Frames.json(header), Limits.DEFAULT);
        assertThat(FrameCodec.encode(frame).byteSize())
                .isEqualTo(Frames.json(header).byteSize());
    }

    private static MemorySegment frame(HeaderEncoding encoding, Fields fields, int flag) {
        return FrameCodec.encode(new Frame(
                encoding,
                RequestCode.SEND_MESSAGE_V2,
                Language.JAVA,
                FrameCodec.VERSION,
                7,
                flag,
                null,
                fields,
                MemorySegment.ofArray(new byte[100])));
    }

    private static void assertRejected(MemorySegment frame) {
        assertThatThrownBy(() -> FrameCodec.decode(frame, Limits.DEFAULT)).isInstanceOf(MalformedFrameException.class);
    }
}
