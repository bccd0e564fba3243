// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.shard.ShardFixture;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.TopicStarts;
import java.io.IOException;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A rebuilt index passes through earlier starts of topics, on which no deletion may be based.
final class DeletionDuringReplayTest {
    @Test
    void kept_files_are_deleted_only_once_the_index_has_reached_its_former_position() throws IOException {
        var shard = ShardFixture.single();
        shard.objects.startOutage(Duration.ofDays(1).toNanos());
        shard.retainHours("audit", 10);
        shard.send("audit", 13);
        shard.startHousekeeping();
        shard.age(Duration.ofHours(3));
        var files = shard.node.disk().directory("group-0").directory("kept");
        var names = files.names();
        assertThat(names).isNotEmpty();
        long indexed = shard.indexer.position();

        shard.on(() -> {
            shard.appender.close();
            shard.housekeeping.deleter().reindexing(indexed);
            var queues = shard.indexes.queues();
            var ends = new TreeMap<QueueKey, Long>();
            queues.allRanges().forEach((queue, range) -> ends.put(queue, range.maxOffset()));
            queues.resetTo(shard.log.startPosition(), ends);
            queues.starts().topicBegins("audit", TopicStarts.OF_THE_LOG, queues.position());
        });
        shard.runSeconds(3);
        assertThat(files.names()).isEqualTo(names);

        shard.on(() -> shard.indexes.all().fedTo(indexed));
        shard.runSeconds(3);
        assertThat(files.names()).doesNotContainAnyElementsOf(names);
    }
}
