// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.index.EntryLayout;
import io.trijet.storage.index.IndexConfig;
import io.trijet.world.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A consumer reads damaged entries in the oldest consume queue file, and the node restarts with a cold disk.
final class QueueEntryRepairTest {
    private static final int FILE_ENTRIES = 10;
    private static final String OLDEST = "0".repeat(20);

    private final List<String> sent = new ArrayList<>();

    /// The oldest file covers batches, tags and the end of a segment.
    private ConsumerWorld filled(ReplicationMode mode, int nodeCount) {
        var world = ConsumerWorld.configured(
                mode, nodeCount, settings -> settings.with(new IndexConfig(FILE_ENTRIES, 1 << 30)));
        world.createTopic("orders", 1);
        for (int i = 0; i < 30; i++) {
            sent.addAll(List.of("first " + i, "second " + i, "tagged " + i + "x".repeat(i < 3 ? 400_000 : 0)));
            world.sendBatch("orders", 0, "first " + i, "second " + i);
            world.send("orders", 0, sent.getLast(), "TAGS\u0001tag" + i + "\u0002");
        }
        world.settle();
        return world;
    }

    private static SimulatedDisk index(ConsumerWorld.Node node) {
        return node.machine().disk().directory("group-0").directory("queues");
    }

    private static Fields pull(long offset) {
        return ConsumerWorld.pull("readers", "orders", 0, offset, 4, 0, "*", 1);
    }

    private static void stopAtDamage(ConsumerWorld world, ConsumerWorld.Node node) {
        int bytes = index(node).bytes(OLDEST).length;
        for (long i = 1; i <= FILE_ENTRIES; i++) index(node).rot(OLDEST, bytes - i * EntryLayout.BYTES, 1);
        var failures = new ArrayList<Throwable>();
        node.machine().whenFailed(failures::add);
        world.post(node, world.connect(), RequestCode.PULL_MESSAGE, pull(FILE_ENTRIES - 1));
        world.settle();
        assertThat(failures).hasSize(1);
        assertThat(failures.getFirst()).hasStackTraceContaining("is damaged");
        node.cutPower();
        node.machine().whenFailed(why -> {
            throw new AssertionError(why);
        });
    }

    private void assertServesAllAfterStart(ConsumerWorld world, ConsumerWorld.Node node) {
        var cache = node.machine().disk().pageCache();
        cache.coldReadTakes(ConsumerWorld.MILLI);
        cache.evictAll();
        cache.whenLaneBlocked(what -> assertThat(what).doesNotContain("queues/"));
        node.start();
        world.world.runFor(10 * SECOND);
        var found = new ArrayList<String>();
        while (found.size() < sent.size()) {
            var response = world.ask(node, world.connect(), RequestCode.PULL_MESSAGE, pull(found.size()));
            assertThat(response.code()).as(response.remark()).isZero();
            found.addAll(ConsumerWorld.bodies(response));
        }
        assertThat(found).isEqualTo(sent);
        assertThat(index(node).names()).noneMatch(name -> name.contains("damaged"));
    }

    @ParameterizedTest
    @CsvSource({"SINGLE, 1", "RAFT, 3"})
    void the_file_gets_its_original_bytes_and_nothing_is_indexed_again(ReplicationMode mode, int nodeCount) {
        var world = filled(mode, nodeCount);
        var node = world.leader();
        var original = index(node).bytes(OLDEST);
        stopAtDamage(world, node);

        assertServesAllAfterStart(world, node);

        assertThat(index(node).bytes(OLDEST)).isEqualTo(original);
        assertThat(node.machine().meter().count(StorageMetric.INDEX_RUNS_DROPPED))
                .isZero();
    }

    @Test
    void a_damaged_record_is_fetched_from_another_replica_and_indexed_again() {
        var world = filled(ReplicationMode.RAFT, 3);
        var node = world.leader();
        stopAtDamage(world, node);
        assertThat(node.rot("tagged 1x")).isTrue();

        assertServesAllAfterStart(world, node);

        assertThat(node.machine().meter().count(StorageMetric.INDEX_RUNS_DROPPED))
                .isPositive();
    }
}
