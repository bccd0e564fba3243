// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.grpc.wire.Code;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Language;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RepliesTest {
    private static Optional<Frame> answer(int code, String remark) {
        return Optional.of(new Frame(
                HeaderEncoding.JSON,
                code,
                Language.JAVA,
                FrameCodec.VERSION,
                1,
                Frame.RESPONSE,
                remark,
                Fields.NONE,
                Response.NO_BODY));
    }

    @ParameterizedTest
    @CsvSource({
        ResponseCode.TOPIC_NOT_EXIST + ", TOPIC_NOT_FOUND",
        ResponseCode.NO_PERMISSION + ", FORBIDDEN",
        ResponseCode.SYSTEM_BUSY + ", TOO_MANY_REQUESTS",
        ResponseCode.NO_MESSAGE + ", INVALID_RECEIPT_HANDLE",
        ResponseCode.SYSTEM_ERROR + ", INTERNAL_SERVER_ERROR"
    })
    void a_refusal_keeps_its_words(int code, Code expected) {
        assertThat(Replies.of(answer(code, "why"))).isEqualTo(Replies.status(expected, "why"));
    }

    @Test
    void success_is_ok_and_silence_a_timeout() {
        assertThat(Replies.of(answer(ResponseCode.SUCCESS, ""))).isEqualTo(Replies.OK);
        assertThat(Replies.of(Optional.empty()).getCode()).isEqualTo(Code.PROXY_TIMEOUT);
    }
}
