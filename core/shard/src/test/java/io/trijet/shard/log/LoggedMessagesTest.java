// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import io.trijet.shard.ShardFixture;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRunRepair;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

final class LoggedMessagesTest {
    @Test
    void the_entries_read_from_the_log_equal_those_in_the_index() throws IOException {
        var shard = ShardFixture.single();
        shard.send("logs", 7);
        var queue = new QueueKey("logs", 0);
        var messages = new LoggedMessages(shard.log, Tuning.STANDARD);
        var entries = new ArrayList<QueueEntry>();

        for (long position = messages.startPosition(); position < shard.log.end(); )
            position = messages.read(position, (place, entry) -> {
                assertThat(place).isEqualTo(new QueueRunRepair.Place(queue, entries.size()));
                entries.add(entry);
            });

        assertThat(entries).hasSize(7).isEqualTo(shard.indexes.queues().get(queue, 0, 10));
    }
}
