// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.broker.backup.BackupProgress;
import io.trijet.broker.backup.BackupRejectedException;
import io.trijet.broker.backup.BackupRun;
import io.trijet.broker.backup.FailoverSource;
import io.trijet.environment.NodeId;
import io.trijet.replication.PromoteOutcome;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.kept.KeptBackup;
import io.trijet.world.SimulatedArchive;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Backups of an `async` pair whose leader has archived its oldest messages while its replica was cut off.
final class ArchivedBackupTest {
    private static final long SEGMENT_BYTES = 32 * 1024;
    private static final long FOREVER_NANOS = Long.MAX_VALUE / 4;

    /// It draws an archive.
    private static final long SEED = 170_943;

    private static final BackupLink.Conditions HEALTHY = new BackupLink.Conditions() {
        @Override
        public void simulateTransit(boolean isForKept) {}

        @Override
        public void unconfirmed() {
            throw new AssertionError("no leader has confirmed the end");
        }
    };

    private final Scene scene = Scene.of(
            ReplicationMode.ASYNC,
            2,
            SEED,
            SEGMENT_BYTES,
            RetentionPlan.byLimits(Duration.ofDays(1), SEGMENT_BYTES, SEGMENT_BYTES)
                    .keepingTopic(RetentionPlan.ALL));
    private final SimulatedArchive archive = scene.cluster().archive().orElseThrow();
    private final SimulatedMember first = scene.member(0);
    private final SimulatedMember second = scene.member(1);
    private final SimulatedNode machine =
            new SimulatedNode(scene.world(), new SimulatedNetwork(scene.world()), new NodeId("backup"));

    ArchivedBackupTest() {
        archive.startOutage(FOREVER_NANOS);
        while (scene.replication(second).start() < 4 * SEGMENT_BYTES) {
            scene.sendAcknowledged(100);
            scene.untilEqual();
        }
        scene.isolate(second);
        archive.heal();
        scene.until(
                "a file is archived", () -> first.machine().meter().count(StorageMetric.ARCHIVED_FILES_REPLACED) > 0);
        archive.startOutage(FOREVER_NANOS);
    }

    private void failOver() {
        scene.kill(first);
        scene.until("the replica is promoted", () -> scene.promote(second, true) instanceof PromoteOutcome.Promoted);
        scene.cluster().network().healAll();
        scene.start(first);
        scene.untilEqual();
    }

    /// Returns the bytes of messages of which the complete backup has only the index.
    private long backUpFrom(SimulatedMember... members) throws BackupRejectedException, IOException {
        var world = scene.world();
        var links = Stream.of(members)
                .map(member -> new BackupLink(member, world, HEALTHY))
                .toList();
        var patience = new FailoverSource.WaitPolicy(
                Duration.ofSeconds(10), machine.clock(), time -> world.runFor(time.toNanos()), _ -> {});
        var source = new FailoverSource(links, patience, true);
        var manifest = SimulatedCommand.run(
                world,
                machine,
                (_, thread) -> new BackupRun(source, machine.disk(), thread, BackupProgress.NONE).run(Instant.EPOCH));
        machine.disk().revive();
        var files = manifest.orElseThrow().shards().getFirst().kept().orElseThrow();
        assertThat(files).hasSizeGreaterThan(2);
        return KeptBackup.open(DataDirectory.shard(machine.disk(), 0), files).archivedBytes();
    }

    @Test
    void an_index_is_enough_if_the_log_names_its_object() throws Exception {
        assertThat(backUpFrom(first)).isPositive();
    }

    @Test
    void messages_whose_object_the_failover_has_lost_are_copied_from_another_node() throws Exception {
        failOver();

        assertThat(backUpFrom(first, second)).isZero();
    }

    @Test
    void a_backup_fails_until_it_reaches_a_node_with_those_messages() throws Exception {
        failOver();

        assertThatThrownBy(() -> backUpFrom(first))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no known archive object holds some messages of broker-a");
        assertThat(backUpFrom(second)).isZero();
    }
}
