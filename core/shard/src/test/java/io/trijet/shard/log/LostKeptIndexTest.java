// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.shard.ShardFixture;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A kept file loses its index entries and both copies of its table, and there is no replica to repair it.
final class LostKeptIndexTest {
    private static final QueueKey QUEUE = new QueueKey("audit", 0);

    private final ShardFixture shard = ShardFixture.single();

    LostKeptIndexTest() throws IOException {
        shard.objects.startOutage(Duration.ofDays(1).toNanos());
        shard.retainHours("audit", 10);
        shard.send("audit", 13);
        shard.startHousekeeping();
        shard.age(Duration.ofHours(3));
    }

    private void truncateFile(int index) {
        var files = shard.node.disk().directory("group-0").directory("kept");
        files.truncate(files.names().get(index), 64);
    }

    @Test
    void a_search_by_time_fails_rather_than_skip_messages() {
        truncateFile(1);
        var times = new StoreTimes(shard.indexes.queues(), shard.log);
        shard.on(
                () -> assertThatThrownBy(times.firstFrom(QUEUE, 0)::offset).isInstanceOf(CorruptRecordException.class));
        assertThat(shard.log.damagedRanges()).hasSize(1);
    }

    @Test
    void messages_with_a_lost_index_stay_until_a_later_message_has_expired() {
        truncateFile(0);
        shard.send("audit", 2);
        shard.age(Duration.ofHours(6));
        assertThat(shard.minOffset("audit")).isZero();
        assertThat(shard.log.damagedRanges()).hasSize(1);
        shard.age(Duration.ofHours(2));
        assertThat(shard.minOffset("audit")).isEqualTo(13);
        assertThat(shard.log.damagedRanges()).isEmpty();
    }
}
