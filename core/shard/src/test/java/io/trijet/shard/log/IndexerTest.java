// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.shard.ShardFixture;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.index.IndexConfig;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The amount of work in one step of indexing.
final class IndexerTest {
    private static final long MILLI = 1_000_000;

    private long longestStallNanos;

    /// Writing the index file of 4 MiB takes 400 ms here.
    @Test
    void the_index_file_that_many_keys_make_due_is_written_in_several_tasks() throws IOException {
        var shard = ShardFixture.single();
        shard.putTopic("T", Map.of());
        shard.node.disk().workTakes(MILLI / 10);
        indexKeys(shard, IndexConfig.DEFAULT.pendingEntries());
        assertThat(shard.indexes.keys().durablePosition()).isZero();
        shard.on(() -> watchLane(shard));

        indexKeys(shard, IndexConfig.DEFAULT.pendingEntries() / 2);

        assertThat(shard.indexes.keys().durablePosition()).isPositive();
        assertThat(longestStallNanos).isLessThan(250 * MILLI);
    }

    @Test
    void an_index_that_exceeds_its_memory_is_written_in_several_tasks() throws IOException {
        var shard = ShardFixture.single();
        shard.putTopic("T", Map.of());
        for (int i = 0; i < 8; i++) shard.indexMemory.open().set(0, 1);
        shard.node.disk().workTakes(MILLI / 10);
        shard.on(() -> watchLane(shard));

        indexKeys(shard, IndexConfig.DEFAULT.pendingEntries());

        assertThat(shard.indexes.keys().durablePosition()).isPositive();
        assertThat(longestStallNanos).isLessThan(250 * MILLI);
    }

    /// Indexes a record as if it had `count` keys. The fixture's segments are too small for a real one.
    private static void indexKeys(ShardFixture shard, int count) {
        shard.on(() -> {
            long record = shard.log.end();
            for (int i = 0; i < count; i++) shard.indexes.keys().append(i, record, record + 1, 0);
        });
        shard.send("T", 1);
    }

    private void watchLane(ShardFixture shard) {
        var clock = shard.context.clock();
        long dueNanos = clock.nanos() + MILLI;
        shard.context.lane().at(dueNanos, () -> {
            longestStallNanos = Math.max(longestStallNanos, clock.nanos() - dueNanos);
            watchLane(shard);
        });
    }

    @Test
    void a_follower_yields_between_topic_deletions() throws IOException {
        var pair = ShardFixture.pair();
        var leader = pair.leader();
        var follower = pair.follower();
        var topics = IntStream.range(0, 40).mapToObj(i -> "T" + i).toList();
        for (var topic : topics) leader.putTopic(topic, Map.of());
        leader.runSeconds(1);
        var leftAfterSteps = new LinkedHashSet<Long>();
        follower.indexer.whenWalked(() -> leftAfterSteps.add(topics.stream()
                .filter(topic -> follower.machine.state().catalog().topic(topic) != null)
                .count()));

        leader.on(() -> {
            for (var topic : topics)
                leader.machine.propose(new StateChange.TopicsDeleted(List.of(topic)), AppendListener.NOBODY);
        });
        leader.runSeconds(1);

        assertThat(leftAfterSteps).hasSameSizeAs(topics).endsWith(0L);
    }
}
