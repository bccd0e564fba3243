// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Topics are deleted and made again while the process dies, the log is cut and its beginning goes: what the
/// queues show is always what the log says.
final class RenewedTopicsTest {
    private static final IndexConfig TINY = new IndexConfig(10, 1 << 20);
    private static final int RECORD_BYTES = 100;
    private static final int TOPICS = 3;
    private static final int QUEUES = 2;

    /// One record of the log: a message, or the end of a topic.
    private record Written(QueueKey queue, boolean isDeletion) {}

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final List<Written> log = new ArrayList<>();
    private @Nullable ConsumeQueues opened;
    private int start;

    private ConsumeQueues queues() {
        var queues = opened;
        if (queues == null) throw new AssertionError("not open");
        return queues;
    }

    /// As a node begins: what is derived is fitted to the log, and fed again from where it ends.
    private void restart() throws IOException {
        node.kill();
        node.start();
        var context = new StorageContext(node.disk().directory("group-0"), node.lane("a"), node.clock(), node.meter());
        opened = ConsumeQueues.open(context, TINY, IndexMemory.standalone(), failure -> {
            throw new AssertionError(failure);
        });
        queues().truncateAfter((long) log.size() * RECORD_BYTES);
        queues().deleteBelow((long) start * RECORD_BYTES);
        feed();
    }

    private void feed() throws IOException {
        for (int i = (int) (queues().position() / RECORD_BYTES); i < log.size(); i++) {
            long at = (long) i * RECORD_BYTES;
            var written = log.get(i);
            if (written.isDeletion())
                queues().starts().topicDeleted(written.queue().topic(), at);
            else queues().append(written.queue(), sent(written.queue(), i), new QueueEntry(at, at + 32, 60, i));
            queues().fedTo(at + RECORD_BYTES);
        }
    }

    /// Messages of the queue below this record.
    private long sent(QueueKey queue, int end) {
        return log.subList(0, end).stream()
                .filter(one -> !one.isDeletion() && one.queue().equals(queue))
                .count();
    }

    private int firstShown(QueueKey queue) {
        for (int i = log.size() - 1; i >= start; i--)
            if (log.get(i).isDeletion() && log.get(i).queue().topic().equals(queue.topic())) return i;
        return start;
    }

    private void check() throws IOException {
        for (int i = 0; i < TOPICS * QUEUES; i++) {
            var queue = queue(i);
            long min = sent(queue, firstShown(queue));
            long max = sent(queue, log.size());
            assertThat(queues().minOffset(queue))
                    .as("first of %s in %s", queue, log)
                    .isEqualTo(min);
            assertThat(queues().maxOffset(queue))
                    .as("end of %s in %s", queue, log)
                    .isEqualTo(max);
            var shown = queues().get(queue, min, 1000);
            assertThat(shown).hasSize((int) (max - min));
            for (int entry = 0; entry < shown.size(); entry++)
                assertThat(sent(queue, shown.get(entry).tagHash())).isEqualTo(min + entry);
        }
    }

    private static QueueKey queue(int number) {
        return new QueueKey("topic-" + number / QUEUES, number % QUEUES);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void queues_match_the_log_through_random_deletions_truncations_and_restarts(long seed) throws IOException {
        var random = new Random(seed);
        restart();
        for (int step = 0; step < 400; step++) {
            int what = random.nextInt(100);
            if (what < 85) log.add(new Written(queue(random.nextInt(TOPICS * QUEUES)), what < 8));
            else if (what < 90) world.runFor(Duration.ofSeconds(1).toNanos());
            else if (what < 94) restart();
            else if (what < 97 && log.size() > start) cut(start + random.nextInt(log.size() - start));
            else expire(random);
            feed();
            check();
        }
    }

    /// What an index would have to be fed again after a power cut is kept.
    private void expire(Random random) throws IOException {
        int needed = (int) (queues().durablePosition() / RECORD_BYTES);
        if (needed > start) start += random.nextInt(1 + needed - start);
        queues().deleteBelow((long) start * RECORD_BYTES);
    }

    private void cut(int end) throws IOException {
        log.subList(end, log.size()).clear();
        queues().truncateAfter((long) end * RECORD_BYTES);
    }
}
