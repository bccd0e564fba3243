// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageCursor;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessagePlacement;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.WireHost;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueueKeysTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void queues_that_share_a_slot_get_their_own_keys(int seed) {
        var random = new Random(seed);
        var keys = new QueueKeys(_ -> seed);
        var host = WireHost.of(new Address("10.0.0.1", 1));
        var buffer = ByteBuffer.allocate(1 << 15);
        var expected = new ArrayList<QueueKey>();
        for (int i = 0; i < 100; i++) {
            var key = new QueueKey(List.of("a", "b", "ab").get(random.nextInt(3)), random.nextInt(2 * seed));
            var draft = new MessageDraft(
                    key.topic(),
                    key.queueId(),
                    0,
                    0,
                    0,
                    host,
                    0,
                    0,
                    MessageProperties.of("KEYS", "k"),
                    MemorySegment.ofArray(new byte[1]));
            MessageCodec.encode(buffer, draft, new MessagePlacement(0, 0, 0, host));
            expected.add(key);
        }
        var found = new ArrayList<QueueKey>();
        var cursor = new MessageCursor();
        for (cursor.begin(MemorySegment.ofBuffer(buffer.flip()), 0, buffer.limit()); cursor.next(); )
            found.add(keys.of(cursor));
        assertThat(found).isEqualTo(expected);
    }
}
