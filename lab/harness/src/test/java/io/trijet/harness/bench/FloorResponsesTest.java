// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FloorResponsesTest {
    private static final int REQUESTS = 100;

    private final FloorResponses responses = new FloorResponses();

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 8, 100, 1 << 20})
    void each_request_gets_one_response_however_the_stream_is_split(int pieceBytes) throws Exception {
        var stream = new ByteArrayOutputStream();
        for (int opaque = 0; opaque < REQUESTS; opaque++) stream.writeBytes(request(opaque, opaque % 3));
        var bytes = stream.toByteArray();

        var opaques = new ArrayList<Integer>();
        for (int at = 0; at < bytes.length; at += pieceBytes)
            opaques.addAll(opaques(ByteBuffer.wrap(bytes, at, Math.min(pieceBytes, bytes.length - at))));

        assertThat(opaques).isEqualTo(IntStream.range(0, REQUESTS).boxed().toList());
    }

    @Test
    void a_request_is_not_acknowledged_before_its_last_byte_is_stored() throws Exception {
        var bytes = request(1_234_567, 2);

        assertThat(opaques(ByteBuffer.wrap(bytes, 0, bytes.length - 1))).isEmpty();
        assertThat(opaques(ByteBuffer.wrap(bytes, bytes.length - 1, 1))).containsExactly(1_234_567);
    }

    /// The body looks like the member of the header that is searched.
    private static byte[] request(int opaque, int bodyParts) {
        var command = RemotingCommand.createRequestCommand(310, null);
        command.setOpaque(opaque);
        command.setBody("\"opaque\":9".repeat(bodyParts).getBytes(StandardCharsets.US_ASCII));
        return command.encode().array();
    }

    private List<Integer> opaques(ByteBuffer received) throws MalformedFrameException {
        var frames = responses.to(received);
        var opaques = new ArrayList<Integer>();
        while (frames.hasRemaining()) {
            var frame = new byte[Integer.BYTES + frames.getInt(frames.position())];
            frames.get(frame);
            opaques.add(FrameCodec.decode(MemorySegment.ofArray(frame), Limits.DEFAULT)
                    .opaque());
        }
        return opaques;
    }
}
