// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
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

/// A consumer reads damaged entries in the oldest consume queue file. The node must not stop.
final class QueueEntryRepairTest {
    private static final int FILE_ENTRIES = 10;
    private static final String OLDEST = "0".repeat(20);

    private static final int FIRST_TABLE_BYTE = 44;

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

    private static void damageEntries(ConsumerWorld.Node node) {
        int bytes = index(node).bytes(OLDEST).length;
        for (long i = 1; i <= FILE_ENTRIES; i++) index(node).rot(OLDEST, bytes - i * EntryLayout.BYTES, 1);
        node.machine().whenFailed(why -> {
            throw new AssertionError(why);
        });
    }

    private static void makeDiskCold(ConsumerWorld.Node node) {
        var cache = node.machine().disk().pageCache();
        cache.coldReadTakes(ConsumerWorld.MILLI);
        cache.evictAll();
    }

    /// Lets a pull meet the damage. It may fail, but must not be told that there is no message.
    private void meetDamage(ConsumerWorld world, ConsumerWorld.Node node) {
        var line = world.connect();
        int opaque = world.post(node, line, RequestCode.PULL_MESSAGE, pull(FILE_ENTRIES - 1));
        world.world.runFor(10 * SECOND);
        ConsumerWorld.answer(line, opaque).ifPresent(response -> {
            if (response.code() == ResponseCode.SUCCESS)
                assertThat(ConsumerWorld.bodies(response)).startsWith(sent.get(FILE_ENTRIES - 1));
            else assertThat(response.code()).isIn(ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE);
        });
        assertThat(node.machine().meter().count(StorageMetric.INDEX_DAMAGE_FOUND))
                .isEqualTo(1);
    }

    private void assertServesAll(ConsumerWorld world, ConsumerWorld.Node node) {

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
        damageEntries(node);
        makeDiskCold(node);
        node.machine()
                .disk()
                .pageCache()
                .whenLaneBlocked(what -> assertThat(what).doesNotContain("queues/"));

        meetDamage(world, node);

        assertServesAll(world, node);

        assertThat(index(node).bytes(OLDEST)).isEqualTo(original);
        assertThat(node.machine().meter().count(StorageMetric.INDEX_RUNS_DROPPED))
                .isZero();
    }

    @Test
    void a_damaged_record_is_fetched_from_another_replica_and_indexed_again() {
        var world = filled(ReplicationMode.RAFT, 3);
        var node = world.leader();
        damageEntries(node);
        assertThat(node.rot("tagged 1x")).isTrue();

        meetDamage(world, node);

        assertServesAll(world, node);

        assertThat(node.machine().meter().count(StorageMetric.INDEX_RUNS_DROPPED))
                .isPositive();
    }

    @ParameterizedTest
    @CsvSource({"SINGLE, 1", "RAFT, 3"})
    void a_running_node_indexes_the_log_again_after_a_table_is_damaged(ReplicationMode mode, int nodeCount) {
        var world = filled(mode, nodeCount);
        var node = world.leader();
        var waiting = world.connect();
        int opaque = world.post(
                node,
                waiting,
                RequestCode.PULL_MESSAGE,
                ConsumerWorld.pull("readers", "orders", 0, sent.size(), 6, 15_000, "*", 1));
        world.world.runFor(SECOND);
        index(node).rot(OLDEST, FIRST_TABLE_BYTE, 1);
        makeDiskCold(node);

        meetDamage(world, node);

        assertThat(ConsumerWorld.answer(waiting, opaque)).isEmpty();
        assertThat(node.machine().meter().count(StorageMetric.INDEX_RUNS_DROPPED))
                .isPositive();
        sent.add("afterwards");
        world.send("orders", 0, "afterwards");
        world.settle();
        assertServesAll(world, node);
    }

    @Test
    void a_node_starts_although_it_must_read_a_damaged_entry_to_do_so() {
        var world = filled(ReplicationMode.SINGLE, 1);
        var node = world.leader();
        for (int i = 0; i < 80; i++) world.send("orders", 0, "later", "TIMER_DELAY_MS\u00013600000\u0002");
        world.settle();
        node.kill();
        // Without a timer index, a start reads the entry of the first delayed message.
        var timers = node.machine().disk().directory("group-0").directory("timers");
        for (var name : timers.names()) timers.delete(name);
        for (var name : index(node).names().subList(1, index(node).names().size() - 4)) {
            int bytes = index(node).bytes(name).length;
            for (long i = 1; i <= FILE_ENTRIES; i++) index(node).rot(name, bytes - i * EntryLayout.BYTES, 1);
        }

        node.start();
        world.settle();

        assertThat(node.machine().meter().count(StorageMetric.INDEX_DAMAGE_FOUND))
                .isPositive();
        assertServesAll(world, node);
    }
}
