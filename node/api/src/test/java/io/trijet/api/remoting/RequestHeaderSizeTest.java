// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RequestHeaderSizeTest {
    @ParameterizedTest
    @CsvSource({"8000, JSON", "11000, ROCKETMQ", "32767, ROCKETMQ"})
    void properties_full_of_control_characters_fit_in_a_header(int count, HeaderEncoding encoding)
            throws MalformedFrameException {
        var properties = "\3".repeat(count);
        var request = RemotingClient.request(
                RequestCode.SEND_MESSAGE_V2, 1, Fields.of("i", properties), Response.NO_BODY, CallerIdentity.ANONYMOUS);
        var frame = FrameCodec.decode(MemorySegment.ofArray(request), Limits.DEFAULT);
        assertThat(frame.fields().get("i")).isEqualTo(properties);
        assertThat(frame.encoding()).isEqualTo(encoding);
    }
}
