// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.CachedReads;
import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.world.SimulatedDisk.NameChange;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/// The first of nine files has damaged entries. It covers messages 0 to 99, and ends with those of queue 4.
final class QueueRunRepairTest {
    private static final int MAX_DAMAGED = 25;

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final List<IOException> failures = new ArrayList<>();
    private final List<Integer> readMessages = new ArrayList<>();
    private int firstMessage;
    private int missingMessage = -1;

    QueueRunRepairTest() throws IOException {
        node.start();
        try (var queues = open()) {
            ConsumeQueuesTest.feed(queues, 900);
            queues.flush();
            world.runFor(1_000_000_000);
        }
    }

    private StorageContext context() {
        return new StorageContext(
                node.disk(),
                node.lane("a"),
                node.clock(),
                node.meter(),
                size -> size.equals(DamagedEntries.MAX_COUNT) ? MAX_DAMAGED : size.standard());
    }

    private ConsumeQueues open() throws IOException {
        return ConsumeQueues.open(context(), new IndexConfig(100, 1 << 20), IndexMemory.standalone(), failures::add);
    }

    private byte[] file() {
        return node.disk().directory("queues").bytes(RunFile.name(0));
    }

    /// Damages the file's last entries, lets a read find that, and restarts.
    private ConsumeQueues restartWithDamaged(int entryCount) throws IOException {
        for (long i = 1; i <= entryCount; i++)
            node.disk().directory("queues").rot(RunFile.name(0), file().length - i * EntryLayout.BYTES, 1);
        var damaged = open();
        assertThatThrownBy(() -> damaged.get(ConsumeQueuesTest.key(99), 19)).hasMessageContaining("is damaged");
        node.cutPower();
        node.start();
        new QueueRunRepair(context(), new ImaginedLog()).run();
        var queues = open();
        assertThat(node.disk().directory("queues").names()).noneMatch(name -> name.contains("damaged"));
        assertThat(failures).isEmpty();
        return queues;
    }

    private final class ImaginedLog implements QueueRunRepair.Messages {
        @Override
        public long startPosition() {
            return 100L * firstMessage;
        }

        @Override
        public long read(long position, BiConsumer<QueueRunRepair.Place, QueueEntry> visitor) {
            int message = (int) (position / 100);
            readMessages.add(message);
            if (message != missingMessage)
                visitor.accept(
                        new QueueRunRepair.Place(ConsumeQueuesTest.key(message), message / 5),
                        ConsumeQueuesTest.entry(message));
            return position + 100;
        }
    }

    @Test
    void a_flipped_bit_is_repaired_from_the_records_since_the_previous_entry() throws IOException {
        var before = file();

        ConsumeQueuesTest.assertHolds(restartWithDamaged(1), 0, 900);

        assertThat(readMessages).containsExactly(94, 95, 96, 97, 98, 99);
        assertThat(file()).isEqualTo(before);
    }

    @Test
    void damage_across_queues_and_the_start_of_the_log_is_repaired() throws IOException {
        firstMessage = 42;

        var queues = restartWithDamaged(MAX_DAMAGED);
        queues.deleteBelow(4200);

        ConsumeQueuesTest.assertHolds(queues, 42, 900);
        assertThat(readMessages).hasSize(58);
    }

    @Test
    void a_file_whose_expired_entries_were_repaired_is_merged() throws IOException {
        firstMessage = 42;
        var queues = restartWithDamaged(MAX_DAMAGED);
        queues.deleteBelow(4200);
        int bytesBefore = file().length;

        ConsumeQueuesTest.feed(queues, 1400);
        world.runFor(1_000_000_000);

        assertThat(file().length).isGreaterThan(bytesBefore);
        ConsumeQueuesTest.assertHolds(queues, 42, 1400);
    }

    @Test
    void a_file_with_too_much_damage_is_indexed_again() throws IOException {
        var queues = restartWithDamaged(MAX_DAMAGED + 1);

        assertThat(queues.position()).isZero();
        ConsumeQueuesTest.feed(queues, 900);
        ConsumeQueuesTest.assertHolds(queues, 0, 900);
    }

    @Test
    void a_running_index_drops_a_file_that_is_damaged_again_and_again() throws IOException {
        var queues = open();
        var drops = new ArrayList<CachedReads.Step<IOException>>();
        queues.repairWith(new ImaginedLog(), drops::add);
        var original = file();

        for (int i = 0; i < IndexRepair.MAX_REWRITES; i++) {
            damageAndRead(queues);
            assertThat(file()).isEqualTo(original);
        }
        assertThat(drops).isEmpty();
        damageAndRead(queues);

        assertThat(drops).hasSize(1);
    }

    @Test
    void a_repair_in_place_waits_for_room_on_a_full_copy_on_write_disk() throws IOException {
        var queues = open();
        var drops = new ArrayList<CachedReads.Step<IOException>>();
        queues.repairWith(new ImaginedLog(), drops::add);
        var original = file();
        node.disk().copyOnWrite();
        node.disk().limitFreeSpace(0);

        damageAndRead(queues);
        assertThat(readMessages).isEmpty();
        assertThat(file()).isNotEqualTo(original);

        node.disk().restoreFreeSpace();
        world.runFor(2_000_000_000);
        assertThat(file()).isEqualTo(original);
        assertThat(drops).isEmpty();
    }

    @Test
    void a_drop_whose_emptied_file_cannot_be_read_fails_and_is_finished_by_the_next_start() throws IOException {
        missingMessage = 99;
        var queues = open();
        var drops = new ArrayList<CachedReads.Step<IOException>>();
        queues.repairWith(new ImaginedLog(), drops::add);
        damageAndRead(queues);
        var disk = node.disk();
        disk.whenNameChanges((change, _) -> {
            if (change == NameChange.RENAME) disk.faults().failReads(path -> path.endsWith(RunFile.name(0)), 1);
        });

        assertThatThrownBy(drops.getFirst()::run)
                .isInstanceOf(IOException.class)
                .hasMessage("the new index file %s cannot be read", RunFile.name(0));

        disk.whenNameChanges((_, _) -> {});
        node.cutPower();
        node.start();
        var again = open();
        assertThat(again.position()).isZero();
        ConsumeQueuesTest.feed(again, 900);
        ConsumeQueuesTest.assertHolds(again, 0, 900);
    }

    private void damageAndRead(ConsumeQueues queues) {
        node.disk().directory("queues").rot(RunFile.name(0), file().length - 1L, 1);
        node.lane("a").post(() -> {
            try {
                assertThat(CachedReads.ifCached(() -> queues.get(ConsumeQueuesTest.key(99), 19)))
                        .isEmpty();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        world.runFor(1_000_000_000);
    }

    @Test
    void a_file_that_does_not_match_the_log_is_indexed_again() throws IOException {
        missingMessage = 99;

        assertThat(restartWithDamaged(1).position()).isZero();
    }
}
