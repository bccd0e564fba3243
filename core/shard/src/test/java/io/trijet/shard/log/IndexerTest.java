// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.shard.ShardFixture;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.StateChange;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The amount of work in one step of indexing.
final class IndexerTest {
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
