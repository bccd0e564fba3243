// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.api.Test;

class ForwardedMessageTest {
    private static final byte[] FRAME = {1, 2, 3};

    /// As the network hands it over: the head, and the frame behind it.
    private static MemorySegment whole(ForwardedMessage envelope) {
        var head = envelope.head().toArray(ValueLayout.JAVA_BYTE);
        var bytes = new byte[head.length + FRAME.length];
        System.arraycopy(head, 0, bytes, 0, head.length);
        System.arraycopy(FRAME, 0, bytes, head.length, FRAME.length);
        return MemorySegment.ofArray(bytes);
    }

    @Test
    void every_forwarding_message_survives_encoding() {
        var address = new Address("10.0.0.9", 4711);
        var request = new ForwardedMessage.Request(-5, 9, 2, 2500, address, MemorySegment.NULL);
        assertThat(ForwardedMessage.decode(whole(request))).hasValueSatisfying(read -> {
            assertThat(read).isInstanceOfSatisfying(ForwardedMessage.Request.class, same -> {
                assertThat(same.boot()).isEqualTo(-5);
                assertThat(same.id()).isEqualTo(9);
                assertThat(same.shard()).isEqualTo(2);
                assertThat(same.budgetMillis()).isEqualTo(2500);
                assertThat(same.onBehalfOf()).isEqualTo(address);
                assertThat(same.frame().toArray(ValueLayout.JAVA_BYTE)).isEqualTo(FRAME);
            });
        });
        assertThat(ForwardedMessage.decode(whole(new ForwardedMessage.Answer(1, 2, MemorySegment.NULL))))
                .hasValueSatisfying(read -> assertThat(read)
                        .isInstanceOfSatisfying(
                                ForwardedMessage.Answer.class,
                                same -> assertThat(same.frame().toArray(ValueLayout.JAVA_BYTE))
                                        .isEqualTo(FRAME)));
        assertThat(ForwardedMessage.decode(new ForwardedMessage.Closed(1, 2).head()))
                .contains(new ForwardedMessage.Closed(1, 2));
        assertThat(ForwardedMessage.decode(new ForwardedMessage.GivenBack(1, 2).head()))
                .contains(new ForwardedMessage.GivenBack(1, 2));
        assertThat(ForwardedMessage.decode(new ForwardedMessage.Cancelled(1, 2).head()))
                .contains(new ForwardedMessage.Cancelled(1, 2));
    }

    @Test
    void a_truncated_or_malformed_envelope_is_rejected() {
        var request = whole(new ForwardedMessage.Request(1, 2, 0, 10, new Address("h", 1), MemorySegment.NULL));
        for (int length = 0; length < ForwardedMessage.HEAD_BYTES + 12; length++)
            assertThat(ForwardedMessage.decode(request.asSlice(0, length)))
                    .as("" + length)
                    .isEmpty();
        request.set(ValueLayout.JAVA_BYTE, 0, (byte) 9);
        assertThat(ForwardedMessage.decode(request)).isEmpty();
        request.set(ValueLayout.JAVA_BYTE, 0, (byte) 1);
        request.set(ValueLayout.JAVA_BYTE, ForwardedMessage.HEAD_BYTES, (byte) -1);
        assertThat(ForwardedMessage.decode(request)).as("a negative group").isEmpty();
    }
}
