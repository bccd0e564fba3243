// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.WireHost;
import io.trijet.shard.ShardFixture;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.index.MessageKeys;
import io.trijet.storage.index.KeyIndex;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A batch that is indexed in steps, here one for each message, and what may happen between them.
final class MessageIndexerTest {
    private static final QueueKey QUEUE = new QueueKey("T", 0);
    private static final int COUNT = 20;

    private final ShardFixture shard = ShardFixture.single(
            tunable -> tunable.name().endsWith("Indexer.STEP_BYTES") ? tunable.min() : tunable.standard());
    /// The queue's end offset after each step.
    private final List<Long> ends = new ArrayList<>();

    private final List<Long> physicalOffsets = new ArrayList<>();

    MessageIndexerTest() throws IOException {
        shard.putTopic("T", Map.of());
        shard.runSeconds(1);
    }

    @Test
    void a_large_batch_takes_many_steps_and_appears_at_once() {
        sendBatch(() ->
                assertThat(hits("all")).hasSize((int) shard.indexes.queues().maxOffset(QUEUE)));

        assertThat(ends).hasSize(COUNT).containsOnly(0L, (long) COUNT).containsOnlyOnce((long) COUNT);
        requireIndexedOnce();
    }

    @Test
    void an_index_file_that_is_written_between_steps_has_no_part_of_the_batch() {
        sendBatch(() -> {});
        long batch = shard.log.end();
        ends.clear();
        sendBatch(() -> {
            if (ends.size() != COUNT / 2) return;
            shard.indexes.queues().flush();
            shard.indexes.keys().flush();
        });

        assertThat(shard.indexes.queues().durablePosition()).isBetween(batch, shard.log.end() - 1);
        requireIndexedOnce();
    }

    @Test
    void indexing_can_restart_at_an_earlier_record_between_steps() {
        long first = shard.log.end();
        sendBatch(() -> {});
        ends.clear();
        sendBatch(() -> {
            if (ends.size() != COUNT / 2) return;
            // Only one index needs the first batch again.
            shard.indexes.keys().truncateAfter(first);
            shard.indexer.restart(shard.indexer.position());
            shard.indexer.safe(shard.replication.safeEnd());
        });

        requireIndexedOnce();
    }

    @Test
    void a_batch_is_read_from_its_file_only_once() {
        long batch = shard.log.end();
        sendBatch(() -> {});
        while (shard.log.isBuffered(batch)) shard.send("U", 100);
        shard.node.disk().readTakes(1_000_000);
        var nanos = new ArrayList<Long>();
        shard.indexer.whenWalked(() -> {
            if (shard.indexer.position() == batch)
                nanos.add(shard.context.clock().nanos());
        });

        shard.on(() -> {
            shard.indexes.all().truncateAfter(batch);
            shard.indexer.restart(shard.indexer.position());
            shard.indexer.safe(shard.replication.safeEnd());
        });
        shard.runSeconds(10);

        assertThat(nanos).hasSize(COUNT - 1);
        assertThat(nanos.getLast() - nanos.get(1)).isLessThan(1_000_000);
        requireIndexedOnce();
    }

    @Test
    void a_node_whose_index_memory_is_overdrawn_indexes_a_batch_in_one_step() {
        var budget = shard.context.memory();
        budget.open(MemoryHolder.INDEXES).set(2 * budget.limitBytes(MemoryShare.INDEXES) + 1);

        sendBatch(() -> {});

        assertThat(ends).containsExactly((long) COUNT);
        requireIndexedOnce();
    }

    @Test
    void a_new_leader_scans_an_uncommitted_batch_in_steps() {
        var nextOffsets = new ArrayList<Long>();
        shard.on(() -> {
            appendBatch();
            shard.indexer.forgetTail();
            shard.indexer.readTail(() -> nextOffsets.add(shard.writer.nextOffset(QUEUE)));
        });
        shard.runSeconds(1);

        assertThat(nextOffsets).containsExactly((long) COUNT);
        requireIndexedOnce();
    }

    private void sendBatch(ShardFixture.ShardTask afterEachStep) {
        shard.indexer.whenWalked(() -> {
            ends.add(shard.indexes.queues().maxOffset(QUEUE));
            try {
                afterEachStep.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        shard.on(this::appendBatch);
        shard.runSeconds(1);
    }

    private void appendBatch() {
        int first = physicalOffsets.size();
        var drafts = IntStream.range(first, first + COUNT)
                .mapToObj(MessageIndexerTest::draft)
                .toList();
        var stored = shard.writer.append(QUEUE, drafts, (int) shard.writer.payloadBytes(drafts), AppendListener.NOBODY);
        for (int i = 0; i < COUNT; i++) physicalOffsets.add(stored.physicalOffset(i));
    }

    private static MessageDraft draft(int number) {
        var host = WireHost.of(new Address("127.0.0.1", 1));
        var properties = MessageProperties.ofEncoded("KEYS\u0001all k" + number + "\u0002");
        return new MessageDraft("T", 0, 0, 0, 0, host, 0, 0, properties, MemorySegment.ofArray(new byte[1]));
    }

    private List<Long> hits(String key) throws IOException {
        return shard.indexes.keys().query(MessageKeys.indexed("T", key), 1000, 0, Long.MAX_VALUE).stream()
                .map(KeyIndex.Hit::position)
                .toList();
    }

    private void requireIndexedOnce() {
        shard.on(() -> {
            assertThat(shard.indexes.queues().get(QUEUE, 0, 1000))
                    .map(QueueEntry::position)
                    .isEqualTo(physicalOffsets);
            assertThat(hits("all")).isEqualTo(physicalOffsets.reversed());
            for (int i = 0; i < physicalOffsets.size(); i++)
                assertThat(hits("k" + i)).containsExactly(physicalOffsets.get(i));
        });
    }
}
