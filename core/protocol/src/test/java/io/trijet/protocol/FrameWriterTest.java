// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.WireHost;
import io.trijet.protocol.name.Language;
import java.lang.foreign.ValueLayout;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class FrameWriterTest {
    @ParameterizedTest
    @EnumSource
    void a_send_response_equals_one_that_is_built_from_strings(HeaderEncoding encoding) {
        var random = new Random(1);
        var writer = new FrameWriter();
        for (int opaque = 0; opaque < 300; opaque++) {
            var format = new ReplyFormat(encoding, Language.OTHER, FrameCodec.VERSION, opaque, false);
            var sent = sent(random, opaque % 100 == 50 ? 3_000 : 1 + random.nextInt(3));
            var expected = fromStrings(sent);

            assertThat(writer.result(format, sent).toArray(ValueLayout.JAVA_BYTE))
                    .isEqualTo(new FrameWriter().result(format, expected).toArray(ValueLayout.JAVA_BYTE));
            assertThat(ResultCodec.write(sent)).isEqualTo(expected);
        }
    }

    private static Result.Sent sent(Random random, int count) {
        var host = WireHost.of(new Address(random.nextBoolean() ? "127.0.0.1" : "::1", 1 + random.nextInt(65_535)));
        return new Result.Sent(
                random.nextInt(13),
                random.nextBoolean() ? null : "too late",
                random.nextInt(1_000),
                random.nextLong(Long.MAX_VALUE) >> random.nextInt(64),
                random.longs(count)
                        .mapToObj(offset -> new MessageId(host, offset))
                        .toList(),
                random.nextBoolean() ? null : "key" + Character.toString(random.nextInt(256)),
                random.nextBoolean() ? null : "handle".repeat(random.nextInt(20)));
    }

    private static Response fromStrings(Result.Sent sent) {
        var fields = Fields.builder()
                .add("msgId", sent.ids().stream().map(MessageId::toString).collect(Collectors.joining(",")))
                .add("queueId", Integer.toString(sent.queueId()))
                .add("queueOffset", Long.toString(sent.queueOffset()))
                .add("MSG_REGION", "DefaultRegion")
                .add("TRACE_ON", "true");
        if (sent.transactionId() != null) fields.add("transactionId", sent.transactionId());
        if (sent.recallHandle() != null) fields.add("recallHandle", sent.recallHandle());
        return new Response(sent.code(), sent.remark(), fields.build(), Response.NO_BODY);
    }
}
