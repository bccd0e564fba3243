// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.junit.jupiter.api.Test;

final class FrameReaderTest {
    private static final List<String> PIECES =
            List.of("a", "0123456789", "\"", "\\", "\1", "\2", "\n", "\u4e2d", "\ud83d\ude00");

    private final FrameReader reader = new FrameReader();

    @Test
    void a_frame_keeps_its_fields_while_later_frames_are_read() throws Exception {
        var random = new Random(1);
        var sent = new ArrayList<Map<String, String>>();
        var frames = new ArrayList<Frame>();
        for (int i = 0; i < 500; i++) {
            var command = RemotingCommand.createRequestCommand(RequestCode.SEND_MESSAGE_V2, null);
            command.setSerializeTypeCurrentRPC(i % 5 == 0 ? SerializeType.ROCKETMQ : SerializeType.JSON);
            for (int n = random.nextInt(12); n >= 0; n--) command.addExtField("f" + n, text(random));
            sent.add(command.getExtFields());
            frames.add(reader.read(Official.encode(command), Limits.DEFAULT));
        }

        assertThat(frames).map(FrameReaderTest::fieldsOf).isEqualTo(sent);
    }

    @Test
    void a_truncated_header_is_not_completed_by_the_previous_one() throws Exception {
        var whole =
                "{\"code\":310,\"extFields\":{\"a\":\"a long value\\u0001\\ud83d\\ude00\",\"e\":3},  \"x\":[\"\\\"\"]}";
        var fields = Fields.of("a", "a long value\1\ud83d\ude00", "e", "3");
        for (int length = 0; length < whole.length(); length++) {
            assertThat(reader.read(Frames.json(whole), Limits.DEFAULT).fields()).isEqualTo(fields);
            var part = whole.substring(0, length);
            var alone = catchThrowable(() -> new FrameReader().read(Frames.json(part), Limits.DEFAULT));

            assertThatThrownBy(() -> reader.read(Frames.json(part), Limits.DEFAULT))
                    .isInstanceOf(MalformedFrameException.class)
                    .hasMessage(alone.getMessage());
        }
    }

    @Test
    void fields_retain_only_the_bytes_that_the_memory_budget_counts() throws Exception {
        var padded = "{\"code\":310,\"extFields\":{\"a\":\"b\"}" + " ".repeat(60_000) + "}";

        var fields = reader.read(Frames.json(padded), Limits.DEFAULT).fields();

        assertThat(fields.cursor().block()).hasSize(fields.bytes());
    }

    @Test
    void binary_fields_do_not_retain_a_remark() throws Exception {
        var command = RemotingCommand.createRequestCommand(RequestCode.SEND_MESSAGE_V2, null);
        command.setSerializeTypeCurrentRPC(SerializeType.ROCKETMQ);
        command.setRemark("x".repeat(60_000));
        command.addExtField("a", "b");
        var fields = reader.read(Official.encode(command), Limits.DEFAULT).fields();
        assertThat(fields).isEqualTo(Fields.of("a", "b"));
        assertThat(fields.cursor().block()).hasSize(fields.bytes());
    }

    @Test
    void repeated_remarks_allocate_in_proportion_to_the_header() throws Exception {
        var frame = Frames.json("{\"code\":310" + ",\"remark\":\"\"".repeat(5_400) + "}");
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        reader.read(frame, Limits.DEFAULT);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100 * frame.byteSize());
    }

    private static String text(Random random) {
        var text = new StringBuilder();
        for (int n = random.nextInt(20); n >= 0; n--) text.append(PIECES.get(random.nextInt(PIECES.size())));
        return text.toString();
    }

    private static Map<String, String> fieldsOf(Frame frame) {
        var fields = new HashMap<String, String>();
        frame.fields().forEach(fields::put);
        return fields;
    }
}
