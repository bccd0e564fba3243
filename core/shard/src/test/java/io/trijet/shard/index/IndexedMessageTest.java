// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.trijet.environment.Address;
import io.trijet.environment.Tuning;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessagePlacement;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.WireHost;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.log.ShardIndexes;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordLayout;
import io.trijet.storage.record.RecordReader;
import io.trijet.storage.record.RecordWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Indexing reads bytes, whereas queries and filters hash strings. Both must agree on whatever a client stores.
final class IndexedMessageTest {
    private static final long RECORD = 1 << 20;
    private static final WireHost HOST = WireHost.of(new Address("10.0.0.1", 1));
    private static final List<String> TOPICS = List.of("a", "orders", "t".repeat(200));
    private static final List<String> NAMES = List.of("TAGS", "KEYS", "UNIQ_KEY", "KEY", "KEYSS", "TAGs", "WAIT", "");
    private static final List<String> TEXTS = List.of(" ", " ", "k", "0A1B2C3D4E", "\0", "\1", "é", "键", "😀");
    /// Bytes at the limits of UTF-8's ranges, which form truncated, overlong and surrogate sequences.
    private static final byte[] MALFORMED = HexFormat.of().parseHex("808f90a0bfc0c2e0e1edf0f4f5ff");

    private final IndexedMessage message = new IndexedMessage(Tuning.STANDARD);

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    void tags_and_keys_are_indexed_as_their_decoded_strings(int seed) throws IOException {
        var random = new Random(seed);
        var drafts = Stream.generate(() -> draft(pick(TOPICS, random), properties(random)))
                .limit(2000)
                .toList();
        var record = recordOf(drafts, new HashMap<>());
        var indexes = ShardFixture.single().indexes;
        index(record, indexes);

        var expected = new HashMap<String, List<Long>>();
        MessageKeys.read(
                record.payload(),
                record.payloadPosition(),
                (key, position, _) ->
                        expected.computeIfAbsent(key, _ -> new ArrayList<>()).addFirst(position));
        assertThat(expected).hasSizeGreaterThan(500);
        for (var key : expected.entrySet())
            assertThat(indexes.keys().queryFrom(key.getKey(), Integer.MAX_VALUE, 0))
                    .as(key.getKey())
                    .map(KeyIndex.Hit::position)
                    .isEqualTo(key.getValue());

        int[] keyCount = {0};
        message.begin(record);
        for (var draft : drafts) {
            assertThat(message.next()).isTrue();
            assertThat(message.queue()).isEqualTo(new QueueKey(draft.topic(), 0));
            assertThat(message.properties()).isEqualTo(draft.properties());
            assertThat(message.queueEntry().tagHash())
                    .isEqualTo(draft.properties().tagHash());
            message.tagAndKeys().forEachKey(keyCount, (count, _, _, _) -> count[0]++);
        }
        assertThat(keyCount[0])
                .isEqualTo(expected.values().stream().mapToInt(List::size).sum());
    }

    @Test
    void a_key_at_the_end_of_the_largest_properties_is_found() throws IOException {
        var largest = MessageProperties.ofEncoded("KEYS\1" + " ".repeat(MessageProperties.MAX_BYTES - 6) + "k");
        var indexes = ShardFixture.single().indexes;
        index(recordOf(List.of(draft("a", largest), draft("a", MessageProperties.NONE)), new HashMap<>()), indexes);
        assertThat(indexes.keys().queryFrom(MessageKeys.indexed("a", "k"), 9, 0))
                .hasSize(1);
    }

    @Test
    void an_ordinary_message_allocates_little_more_than_its_index_entries() throws IOException {
        var properties = MessageProperties.ofEncoded("TAGS\1paid\2UNIQ_KEY\1" + "A".repeat(32));
        var drafts = IntStream.range(0, 4096)
                .mapToObj(i -> draft(TOPICS.get(i % 2), properties))
                .toList();
        var indexes = ShardFixture.single().indexes;
        var counts = new HashMap<String, Long>();
        index(recordOf(drafts, counts), indexes);
        var record = recordOf(drafts, counts);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        index(record, indexes);
        // The entries take 56 bytes until their blocks are reused, and interpreted code allocates a `QueueEntry`.
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / drafts.size())
                .isLessThan(110);
    }

    private void index(RecordReader record, ShardIndexes indexes) throws IOException {
        var feeders = indexes.all().feedersOf(record.position()).toArray(IndexFeeder[]::new);
        for (message.begin(record); message.next(); ) for (var feeder : feeders) feeder.add(message);
    }

    private static MessageProperties properties(Random random) {
        var bytes = new ByteArrayOutputStream();
        for (int pairs = random.nextInt(7); pairs > 0; pairs--) {
            bytes.writeBytes(pick(NAMES, random).getBytes(StandardCharsets.UTF_8));
            if (random.nextInt(8) > 0) bytes.write(1);
            int malformedThirds = random.nextInt(3);
            for (int parts = random.nextInt(8); parts > 0; parts--) {
                if (random.nextInt(3) < malformedThirds) bytes.write(MALFORMED[random.nextInt(MALFORMED.length)]);
                else bytes.writeBytes(pick(TEXTS, random).getBytes(StandardCharsets.UTF_8));
            }
            if (random.nextInt(8) > 0) bytes.write(2);
        }
        return MessageProperties.ofEncoded(bytes.toByteArray());
    }

    private static String pick(List<String> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }

    private static MessageDraft draft(String topic, MessageProperties properties) {
        return new MessageDraft(topic, 0, 0, 0, 0, HOST, 0, 0, properties, MemorySegment.ofArray(new byte[1]));
    }

    /// Returns a reader at a record of the messages, whose queue offsets continue the `counts` of their topics.
    private static RecordReader recordOf(List<MessageDraft> drafts, Map<String, Long> counts) throws IOException {
        int payloadBytes = drafts.stream()
                .mapToInt(draft -> MessageCodec.size(draft, HOST))
                .sum();
        var bytes = MemorySegment.ofArray(new byte[(int) RecordLayout.sizeOf(payloadBytes)]);
        var writer = new RecordWriter(bytes);
        var payload = writer.begin(0, RecordKind.MESSAGES, 1, payloadBytes);
        long at = 0;
        for (var draft : drafts) {
            long queueOffset = counts.merge(draft.topic(), 1L, Long::sum) - 1;
            at = MessageCodec.encode(payload, at, draft, new MessagePlacement(queueOffset, 0, 0, HOST));
        }
        writer.finish(0, RECORD, 0);
        var reader = RecordReader.verifying(bytes, RECORD);
        assertThat(reader.next()).isTrue();
        return reader;
    }
}
