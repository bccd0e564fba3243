// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Disk;
import io.trijet.environment.Tuning;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DamagePolicy;
import io.trijet.storage.Log;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.IndexConfig;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.kept.KeptBackup;
import io.trijet.storage.kept.KeptExchange;
import io.trijet.storage.kept.KeptFetchRequest;
import io.trijet.storage.kept.KeptFetchResponse;
import io.trijet.storage.kept.KeptInspection;
import io.trijet.storage.kept.KeptMessages;
import io.trijet.storage.kept.KeptRestore;
import io.trijet.storage.kept.KeyReader;
import io.trijet.storage.kept.MessageKeeper;
import io.trijet.storage.record.RecordKind;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Copies of what a node keeps besides its log: in a backup, and in a data directory that is made from it.
final class KeptBackupTest {
    private static final LogIdentity IDENTITY = new LogIdentity("c1", "broker-a");
    private static final StorageConfig CONFIG = StorageConfig.withSegments(4096);
    private static final QueueKey QUEUE = new QueueKey("audit", 0);
    private static final int RECORD_BYTES = 512;

    private final World world = new World(1);
    private final SimulatedNode machine = CommandMachine.start(world, "all");
    private final LogThread thread = CommandMachine.thread(world, machine);
    private final SimulatedDisk source = machine.disk().directory("node");
    private final SimulatedDisk backup = machine.disk().directory("backup");
    private final SimulatedDisk restored = machine.disk().directory("restored");
    private final Node node;
    private int asks;

    KeptBackupTest() throws IOException {
        node = thread.call(() -> new Node(source));
    }

    private CommitLog open(Disk disk) throws IOException {
        CommitLog.format(thread.context(disk), IDENTITY, CONFIG);
        return CommitLog.open(thread.context(disk), IDENTITY, CONFIG, DamagePolicy.REFUSE);
    }

    /// A node that has kept the messages of several segments.
    private final class Node {
        final CommitLog log;
        final ConsumeQueues queues;
        final MessageKeeper keeper;
        final KeptExchange exchange;
        private long written;

        Node(Disk disk) throws IOException {
            log = open(disk);
            var context = thread.context(disk);
            queues = ConsumeQueues.open(context, IndexConfig.DEFAULT, IndexMemory.standalone(), LogThread::fail);
            queues.starts().topicBegins(QUEUE.topic(), 0, 0);
            var kept = KeptMessages.open(context);
            keeper = new MessageKeeper(context, log, queues, kept, 4096, LogThread::fail);
            exchange = new KeptExchange(log, kept, keeper, LogThread::fail);
        }

        void write(int records) throws IOException {
            for (int i = 0; i < records; i++) {
                long end = log.append(RecordKind.MESSAGES, 1, RECORD_BYTES - 32, (target, _) -> target.fill((byte) 7));
                long record = end - RECORD_BYTES;
                queues.append(QUEUE, written++, new QueueEntry(record, record + 32, RECORD_BYTES - 32, 0));
                queues.fedTo(end);
            }
            log.write();
            log.persist();
        }
    }

    private void keep(Node node, int records, long until) throws IOException {
        var isKept = new CompletableFuture<Boolean>();
        var isPersisted = new CompletableFuture<Boolean>();
        thread.call(() -> {
            node.log.onPersisted(new Log.Listener() {
                @Override
                public void persisted(long persistedEnd) {
                    if (persistedEnd == node.log.end()) isPersisted.complete(true);
                }

                @Override
                public void failed(IOException why) {
                    isPersisted.completeExceptionally(why);
                }
            });
            node.write(records);
            node.queues.starts().logBegins(until, node.queues.position());
            if (node.keeper.isKeptBelow(until, () -> isKept.complete(true))) isKept.complete(true);
            return node;
        });
        thread.await(isKept);
        // Nothing else is deleted.
        thread.await(isPersisted);
        thread.call(() -> {
            node.log.deleteBelow(until);
            node.queues.deleteBelow(until);
            return node;
        });
    }

    private static SortedMap<String, byte[]> files(Disk shard) throws IOException {
        var kept = shard.directory("kept");
        var found = new TreeMap<String, byte[]>();
        for (var name : kept.names()) found.put(name, kept.read(name).toArray(ValueLayout.JAVA_BYTE));
        return found;
    }

    /// The cluster gives little at a time.
    private KeptFetchResponse ask(KeptFetchRequest ask) throws IOException {
        asks++;
        return thread.call(() -> node.exchange.handleFetch(ask, 1000, false));
    }

    private List<Long> backUp(List<Long> ofLastBackup, long until) throws IOException {
        var kept = KeptBackup.open(backup, ofLastBackup);
        kept.copy(this::ask, until, _ -> {});
        return kept.numbers();
    }

    private void restore(List<Long> files, long start, long end) throws IOException {
        new KeptRestore(backup, restored, KeyReader.NONE, Tuning.STANDARD).write(files, start, end);
    }

    private List<Long> restoredRecords() throws IOException {
        return thread.call(() -> {
            try (var kept = KeptMessages.open(thread.context(restored))) {
                var records = new ArrayList<Long>();
                for (var entry : kept.queues(_ -> 0).get(QUEUE, 0, 1000)) {
                    assertThat(kept.record(entry.record()).byteSize()).isEqualTo(RECORD_BYTES);
                    records.add(entry.record());
                }
                return records;
            }
        });
    }

    private static List<Long> recordsBelow(long position) {
        return LongStream.range(0, position / RECORD_BYTES)
                .map(number -> number * RECORD_BYTES)
                .boxed()
                .toList();
    }

    @Test
    void a_backup_copies_only_new_kept_files_and_a_restore_has_all_of_them() throws Exception {
        List<Long> named = List.of();
        for (int round = 1; round < 4; round++) {
            keep(node, 20, round * 8192L);
            named = backUp(named, round * 8192L);
            assertThat(files(backup).values())
                    .containsExactlyElementsOf(files(source).values());

            int before = asks;
            assertThat(backUp(named, round * 8192L)).isEqualTo(named);
            assertThat(asks).as("nothing is copied twice").isEqualTo(before + 1);
        }
        assertThat(named).hasSizeGreaterThan(4);

        restore(named, 3 * 8192L, 60L * RECORD_BYTES);
        assertThat(files(restored).values())
                .containsExactlyElementsOf(files(backup).values());
    }

    @Test
    void a_restore_uses_nothing_that_a_later_interrupted_run_has_left() throws Exception {
        keep(node, 20, 8192);
        var complete = backUp(List.of(), 8192);
        keep(node, 40, 3 * 8192);
        backUp(complete, 3 * 8192);

        restore(complete, 8192, 20L * RECORD_BYTES);
        assertThat(restoredRecords()).isEqualTo(recordsBelow(8192));
    }

    @Test
    void the_files_of_a_complete_backup_stay_until_the_next_one_is_complete() throws Exception {
        keep(node, 20, 8192);
        var complete = backUp(List.of(), 8192);
        var next = KeptBackup.open(backup, complete);
        next.dropUnserved(new TreeMap<>(), 8192);
        assertThat(next.numbers()).isEmpty();

        restore(complete, 8192, 20L * RECORD_BYTES);
        assertThat(restoredRecords()).isEqualTo(recordsBelow(8192));

        KeptBackup.deleteAllBut(backup, next.numbers());
        assertThat(files(backup)).isEmpty();
    }

    @Test
    void a_kept_file_newer_than_the_state_is_not_dropped_from_the_backup() throws Exception {
        keep(node, 20, 8192);
        var files = backUp(List.of(), 8192);
        var kept = KeptBackup.open(backup, List.of());
        kept.dropUnserved(new TreeMap<>(), 0);
        assertThat(kept.numbers()).isEqualTo(files);
    }

    @Test
    void a_restore_truncates_kept_files_of_an_earlier_version_at_the_log_start() throws Exception {
        keep(node, 60, 3 * 8192);
        var all = backUp(List.of(), 3 * 8192);

        restore(all, 5120, 6144);
        assertThat(restoredRecords()).isEqualTo(recordsBelow(5120));
    }

    @Test
    void a_restore_names_a_file_that_is_damaged_or_missing() throws Exception {
        keep(node, 20, 8192);
        var complete = backUp(List.of(), 8192);
        var first = files(backup).firstKey();

        backup.directory("kept").rot(first, 700, 1);
        assertThatThrownBy(() -> restore(complete, 8192, 10_240)).hasMessage("the file kept/" + first + " is damaged");
        backup.directory("kept").delete(first);
        assertThatThrownBy(() -> restore(complete, 8192, 10_240)).hasMessage("the file kept/" + first + " is missing");
    }

    @Test
    void an_inspection_names_each_file_that_is_damaged_or_missing() throws Exception {
        keep(node, 20, 8192);
        var complete = backUp(List.of(), 8192);
        var first = files(backup).firstKey();
        var last = files(backup).lastKey();
        assertThat(KeptInspection.verify(backup, complete))
                .isEqualTo(new KeptInspection.Report(complete.size(), List.of()));

        backup.directory("kept").rot(first, 700, 1);
        backup.directory("kept").delete(last);

        assertThat(KeptInspection.verify(backup, complete).damage())
                .containsExactly("the file kept/" + first + " is damaged", "the file kept/" + last + " is missing");
    }

    @Test
    void a_file_that_arrives_damaged_fails_the_backup() throws Exception {
        keep(node, 20, 8192);
        KeptBackup.Source flipping = ask -> {
            var answer = ask(ask);
            if (answer instanceof KeptFetchResponse.Piece piece && piece.offset() > 0)
                piece.bytes().fill((byte) 1);
            return answer;
        };
        assertThatThrownBy(() -> KeptBackup.open(backup, List.of()).copy(flipping, 8192, _ -> {}))
                .hasMessageContaining("arrived damaged");
        assertThat(KeptBackup.numbersIn(backup)).isEmpty();
    }
}
