// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MessageCursorTest {
    private static MemorySegment messagesOfEachLayout() {
        var hosts = List.of(new WireHost(new byte[4], 1), new WireHost(new byte[16], 2));
        var buffer = ByteBuffer.allocate(4096);
        int number = 0;
        for (var topic : List.of("t".repeat(127), "t".repeat(128)))
            for (var born : hosts)
                for (var store : hosts) {
                    var body = MemorySegment.ofArray(new byte[number++]);
                    var properties = MessageProperties.of("KEYS", "k" + number);
                    var draft = new MessageDraft(topic, number, 11, 0, 12, born, 13, 14, properties, body);
                    MessageCodec.encode(buffer, draft, new MessagePlacement(15, buffer.position(), 16, store));
                }
        return MemorySegment.ofBuffer(buffer.flip());
    }

    @Test
    void the_cursor_reads_the_same_fields_as_the_codec() {
        var bytes = messagesOfEachLayout();
        var cursor = new MessageCursor();
        cursor.begin(bytes, 0, bytes.byteSize());
        for (var message : MessageCodec.decodeAll(bytes)) {
            assertThat(cursor.next()).isTrue();
            assertThat((long) cursor.at()).isEqualTo(message.physicalOffset());
            assertThat(cursor.sysFlag()).isEqualTo(message.sysFlag());
            assertThat(cursor.queueId()).isEqualTo(message.queueId());
            assertThat(cursor.preparedTransactionOffset()).isEqualTo(14);
            assertThat(cursor.queueOffset()).isEqualTo(15);
            assertThat(cursor.storeTimestamp()).isEqualTo(16);
            assertThat(cursor.encodedTopic()).asString(StandardCharsets.UTF_8).isEqualTo(message.topic());
            assertThat(cursor.properties()).isEqualTo(message.properties());
        }
        assertThat(cursor.next()).isFalse();
    }
}
