// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import static io.trijet.broker.backup.CopiedCluster.CLUSTER;
import static io.trijet.broker.backup.CopiedCluster.RECORD_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.Disk;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.LogInspection;
import io.trijet.storage.LogPoint;
import io.trijet.storage.StoredValue;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// Backups of a cluster whose log grows, loses its oldest segments, and cannot always be read.
class BackupRunTest {
    private static final Instant NOW = Instant.EPOCH;

    private final World world = new World(1);
    private final SimulatedNode machine = CommandMachine.start(world, "backup");
    private final CopiedCluster cluster;

    BackupRunTest() throws IOException {
        var node = CommandMachine.start(world, "n0");
        cluster = new CopiedCluster(CommandMachine.thread(world, node), node.disk());
    }

    /// The log thread of a new process.
    private LogThread nextRun() {
        machine.kill();
        machine.start();
        return CommandMachine.thread(world, machine);
    }

    private BackupManifest backUp() throws Exception {
        return new BackupRun(cluster, backup(), nextRun(), BackupProgress.NONE).run(NOW);
    }

    private Disk backup() {
        return machine.disk();
    }

    /// The end of what the directory holds, every record checked.
    private LogPoint copied() throws IOException {
        Disk shard = DataDirectory.shard(backup(), 0);
        var report = LogInspection.verify(shard, CLUSTER.segmentBytes());
        assertThat(report.damage()).isEmpty();
        return report.end();
    }

    @Test
    void a_second_backup_copies_only_what_is_new() throws Exception {
        cluster.grow(20);
        assertThat(backUp().shards().getFirst().end()).isEqualTo(20L * RECORD_BYTES);
        cluster.grow(3);
        cluster.failAfter(2);
        assertThat(backUp().shards().getFirst().end()).isEqualTo(23L * RECORD_BYTES);
        assertThat(copied()).isEqualTo(cluster.end());
    }

    @Test
    void a_backup_from_a_lagging_replica_continues_to_the_end_that_the_leader_confirms() throws Exception {
        cluster.grow(20);
        cluster.lagBy(15);
        assertThat(backUp().shards().getFirst().end()).isEqualTo(20L * RECORD_BYTES);
    }

    @Test
    void the_next_backup_has_a_broker_name_that_the_cluster_got_since() throws Exception {
        cluster.grow(1);
        backUp();
        var grown = new ClusterSource.Cluster("shop", "c1", CLUSTER.segmentBytes(), List.of("broker-a", "broker-b"));
        var thread = nextRun();
        try (var log = BackupDirectory.claim(backup(), grown).log(thread, 1)) {
            assertThat(log.last().position()).isZero();
        }
        assertThat(DataDirectory.identity(backup()).orElseThrow().shards()).isEqualTo(grown.shards());
        assertThat(copied()).isEqualTo(cluster.end());
    }

    @Test
    void an_interrupted_backup_is_not_restorable_and_the_next_run_resumes_it() throws Exception {
        cluster.grow(20);
        cluster.failAfter(5);
        assertThatThrownBy(this::backUp).hasMessageContaining("no node is responding");
        assertThatThrownBy(() -> Restore.manifestOf(backup())).hasMessageContaining("no complete backup");
        cluster.failAfter(5);
        backUp();
        assertThat(copied()).isEqualTo(cluster.end());
    }

    @Test
    void a_first_backup_that_retention_overtakes_restarts_at_the_new_log_start() throws Exception {
        cluster.grow(40);
        cluster.beforeNextRead(() -> cluster.deleteBelow(8192));
        var shard = backUp().shards().getFirst();
        assertThat(shard.state()).hasValue(40L * RECORD_BYTES);
        assertThat(copied()).isEqualTo(cluster.end());
        assertThat(DataDirectory.shard(backup(), 0).directory("log").names().getFirst())
                .isEqualTo("00000000000000008192");
    }

    @Test
    void a_complete_backup_is_left_unchanged_if_retention_deleted_the_log_that_follows_it() throws Exception {
        cluster.grow(8);
        backUp();
        var before = copied();
        cluster.grow(40);
        cluster.deleteBelow(16384);
        assertThatThrownBy(this::backUp)
                .isInstanceOf(BackupRejectedException.class)
                .hasMessageContaining("back up to an empty directory");
        assertThat(copied()).isEqualTo(before);
    }

    @Test
    void a_backup_deletes_the_segments_that_retention_has_deleted() throws Exception {
        cluster.grow(40);
        backUp();
        cluster.deleteBelow(8192);
        cluster.grow(1);
        backUp();
        assertThat(DataDirectory.shard(backup(), 0).directory("log").names())
                .contains("00000000000000008192")
                .doesNotContain("00000000000000004096");
    }

    @Test
    void a_backup_with_messages_that_the_cluster_discarded_is_left_unchanged() throws Exception {
        cluster.grow(20);
        backUp();
        var before = copied();
        cluster.promoteWith(8);
        cluster.grow(4);
        assertThatThrownBy(this::backUp).hasMessageContaining("no node has position");
        cluster.grow(10);
        assertThatThrownBy(this::backUp)
                .isInstanceOf(BackupRejectedException.class)
                .hasMessageContaining("discarded messages of broker-a")
                .hasMessageContaining("back up to an empty directory");
        assertThat(copied()).isEqualTo(before);
    }

    @Test
    void an_interrupted_backup_restarts_if_the_cluster_has_discarded_its_messages() throws Exception {
        cluster.grow(20);
        cluster.failAfter(8);
        assertThatThrownBy(this::backUp).hasMessageContaining("no node is responding");
        cluster.failAfter(Integer.MAX_VALUE);
        cluster.promoteWith(4);
        cluster.grow(16);
        backUp();
        assertThat(copied()).isEqualTo(cluster.end());
    }

    @Test
    void a_directory_with_other_files_is_rejected_and_not_changed() throws Exception {
        backup().replace("letter.txt", MemorySegment.ofArray(new byte[4]));
        assertThatThrownBy(this::backUp).hasMessageContaining("letter.txt");
        assertThat(backup().names()).containsExactly("letter.txt");
    }

    @Test
    void a_manifest_of_an_earlier_version_is_read_and_keeps_its_fingerprint() throws Exception {
        var json =
                "{\"cluster\":\"shop\",\"clusterId\":\"c1\",\"takenAt\":\"1970-01-01T00:00:00Z\",\"groups\":[{\"name\":\"broker-a\",\"start\":0,\"end\":512,\"term\":1,\"state\":null}]}"
                        .getBytes(StandardCharsets.UTF_8);
        new StoredValue(backup(), "backup.json").write(json);
        var checksum = new CRC32C();
        checksum.update(json);

        var manifest = Restore.manifestOf(backup());
        assertThat(manifest.shards())
                .containsExactly(
                        new BackupManifest.Shard("broker-a", 0, 512, 1, OptionalLong.empty(), Optional.empty()));
        assertThat(manifest.fingerprint())
                .isEqualTo("c1/1970-01-01T00:00:00Z/" + Long.toHexString(checksum.getValue()));
    }

    @Test
    void a_manifest_names_its_kept_files() throws Exception {
        var shard = new BackupManifest.Shard(
                "broker-a", 4096, 8192, 1, OptionalLong.of(5000), Optional.of(List.of(0L, 1L, 2L, 7L, 9L, 10L)));
        var manifest = new BackupManifest("shop", "c1", "now", List.of(shard, shard.withKept(List.of())));
        manifest.write(backup());
        assertThat(BackupManifest.read(backup())).contains(manifest);
    }
}
