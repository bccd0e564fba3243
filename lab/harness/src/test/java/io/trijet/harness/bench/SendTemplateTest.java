// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

final class SendTemplateTest {
    @Test
    void a_stamp_replaces_the_born_timestamp() throws MalformedFrameException {
        var template = SendTemplate.of("topic", "broker-a", 0, 1, new byte[8], Fields.NONE);
        var bytes = new byte[template.bytes()];
        template.write(bytes, 0, 7, 1, 7);
        template.stamp(bytes, 0, 2_345_678_901_234L);
        var frame = FrameCodec.decode(MemorySegment.ofArray(bytes), Limits.DEFAULT);
        assertThat(frame.fields().get("g")).isEqualTo("2345678901234");
    }
}
