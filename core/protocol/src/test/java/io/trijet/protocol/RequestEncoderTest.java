// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.message.MessageProperties;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/// Requests that are encoded for forwarding.
final class RequestEncoderTest {
    private static Request forwarded(Request.Encodable request) throws InvalidRequestException {
        return RequestEncoder.command(request).read(RequestEncoder.frame(request));
    }

    @Test
    void a_send_keeps_its_retry_limit() throws InvalidRequestException {
        var properties = MessageProperties.NONE.with("KEYS", "k");
        var send = new Request.Send(
                "p", "%RETRY%g", "TBW102", 4, 1, 0, 2, 3, properties, 5, OptionalInt.of(7), false, Response.NO_BODY);

        assertThat(forwarded(send)).isEqualTo(send).hasSameHashCodeAs(send);
    }

    @Test
    void a_failed_message_keeps_its_retry_limit() throws InvalidRequestException {
        var back = new Request.SendBack(1, "g", 2, Optional.of("T"), OptionalInt.of(7));

        assertThat(forwarded(back)).isEqualTo(back);
    }
}
