// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import static io.trijet.broker.backup.CopiedCluster.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.LogInspection;
import io.trijet.storage.StorageConfig;
import io.trijet.world.NodeDied;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Backups on a disk that is full, damaged, or whose machine dies in any call: what was whole stays whole, and the next
/// run makes it whole again. The same for restores.
class BackupFaultsTest {
    private static final int FIRST = 20;
    private static final int MORE = 18;
    /// A machine that `trijet backup` runs on, and a cluster elsewhere.
    private static final class Scene {
        private final World world;
        private final SimulatedNode machine;
        private final CopiedCluster cluster;

        Scene(long seed) throws IOException {
            world = new World(seed);
            machine = CommandMachine.start(world, "backup");
            var node = CommandMachine.start(world, "n0");
            cluster = new CopiedCluster(thread(node), node.disk());
            cluster.grow(FIRST);
        }

        private LogThread thread(SimulatedNode node) {
            return CommandMachine.thread(world, node);
        }

        SimulatedDisk disk() {
            return machine.disk();
        }

        SimulatedDisk segments() {
            return disk().directory("group-0").directory("log");
        }

        BackupManifest backUp() throws BackupRejectedException, IOException {
            return new BackupRun(cluster, disk(), thread(machine), BackupProgress.NONE).run(Instant.EPOCH);
        }

        /// The next run of the command, on the same machine.
        void again() {
            disk().faults().clear();
            if (machine.isUp()) machine.kill();
            machine.start();
        }

        /// How far the directory holds a whole backup. Fails if it says more than it has.
        Optional<Long> wholeEnd() throws IOException {
            var manifest = BackupManifest.read(disk());
            if (manifest.isEmpty()) return Optional.empty();
            var shard = manifest.get().shards().getFirst();
            var report = LogInspection.verify(DataDirectory.shard(disk(), 0), CLUSTER.segmentBytes());
            assertThat(report.damage()).isEmpty();
            assertThat(report.end().position()).isGreaterThanOrEqualTo(shard.end());
            if (shard.state().isPresent())
                BackupDirectory.state(disk(), 0, shard.state().getAsLong());
            return Optional.of(shard.end());
        }

        void assertNextRunCompletes() throws Exception {
            backUp();
            assertThat(wholeEnd()).contains(cluster.end().position());
        }
    }

    @Test
    void a_crashed_backup_leaves_the_previous_one_intact_and_the_next_run_completes() throws Exception {
        for (boolean isFirst : new boolean[] {true, false}) {
            for (int call = 0; ; call++) {
                var scene = new Scene(call);
                Optional<Long> before = Optional.empty();
                if (!isFirst) {
                    scene.backUp();
                    before = scene.wholeEnd();
                    scene.again();
                    scene.cluster.grow(MORE);
                    scene.cluster.deleteBelow(8192);
                }
                scene.disk().faults().crashAtCall(call, call % 2 == 0 ? scene.machine::kill : scene.machine::cutPower);
                if (!dies(scene)) {
                    assertThat(call).isGreaterThan(20);
                    break;
                }
                scene.again();
                assertThat(scene.wholeEnd())
                        .as("call %d", call)
                        .isIn(before, Optional.of(scene.cluster.end().position()));
                scene.assertNextRunCompletes();
            }
        }
    }

    /// The exception that a caller sees after the end of its process says nothing.
    private static boolean dies(Scene scene) throws BackupRejectedException, IOException {
        try {
            scene.backUp();
        } catch (NodeDied _) {
            return true;
        } catch (IOException e) {
            if (scene.machine.isUp()) throw e;
        }
        return !scene.machine.isUp();
    }

    @Test
    void a_full_disk_keeps_the_previous_backup_and_the_next_run_completes_once_there_is_space() throws Exception {
        int rejected = 0;
        for (long room = 0; room < 1_100_000; room += room < 20_000 || room > 1_040_000 ? 2_000 : 100_000) {
            var scene = new Scene(room);
            scene.backUp();
            var before = scene.wholeEnd();
            scene.again();
            scene.cluster.grow(MORE);
            scene.disk().limitFreeSpace(room);
            try {
                scene.backUp();
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("free up space");
                assertThat(scene.wholeEnd()).as("room %d", room).isEqualTo(before);
                rejected++;
            }
            scene.again();
            scene.disk().restoreFreeSpace();
            scene.assertNextRunCompletes();
        }
        assertThat(rejected).isGreaterThan(10);
    }

    @Test
    void a_damaged_backup_is_rejected_with_what_to_do_and_not_changed() throws Exception {
        var scene = new Scene(1);
        scene.backUp();
        scene.again();
        scene.cluster.grow(MORE);
        scene.segments().rot("00000000000000008192", 700, 3);
        assertThatThrownBy(scene::backUp)
                .isInstanceOf(BackupRejectedException.class)
                .hasMessageContaining("corrupt from position 8704 on")
                .hasMessageContaining("back up to an empty directory");

        scene.again();
        scene.disk().rot("VERSION", 5, 1);
        assertThatThrownBy(scene::backUp)
                .isInstanceOf(BackupRejectedException.class)
                .hasMessageContaining("back up to an empty directory");
    }

    @Test
    void the_next_backup_rewrites_a_damaged_manifest() throws Exception {
        var scene = new Scene(2);
        scene.backUp();
        scene.again();
        scene.cluster.grow(MORE);
        scene.disk().rot("backup.json", 20, 3);
        scene.assertNextRunCompletes();
    }

    private static NodeConfig restoredNode() {
        var member = new NodeConfig.Member(
                new NodeId("n0"), new Address("127.0.0.1", 10_911), new Address("127.0.0.1", 9876));
        var settings = NodeConfig.Settings.defaults(StorageConfig.withSegments(CLUSTER.segmentBytes()), FlushMode.SYNC);
        return new NodeConfig(
                "shop", "c2", member.node(), List.of(member), CLUSTER.shards(), ReplicationMode.RAFT, settings);
    }

    @Test
    void a_restore_that_crashes_at_any_point_can_be_repeated() throws Exception {
        var config = restoredNode();
        for (int call = 0; ; call++) {
            var scene = new Scene(call);
            scene.backUp();
            var backup = scene.disk();
            var node = new SimulatedNode(scene.world, new SimulatedNetwork(scene.world), new NodeId("n0"));
            node.start();
            node.disk().faults().crashAtCall(call, call % 2 == 0 ? node::kill : node::cutPower);
            boolean died = !restores(backup, config, scene, node);
            if (died) {
                node.disk().faults().clear();
                node.start();
                assertThat(restores(backup, config, scene, node)).isTrue();
            }
            var report = LogInspection.verify(DataDirectory.shard(node.disk(), 0), CLUSTER.segmentBytes());
            assertThat(report.damage()).isEmpty();
            assertThat(report.end().position())
                    .as("call %d", call)
                    .isEqualTo(scene.cluster.end().position());
            if (!died) {
                assertThat(call).isGreaterThan(20);
                break;
            }
        }
    }

    /// False if the node's machine dies.
    private static boolean restores(SimulatedDisk backup, NodeConfig config, Scene scene, SimulatedNode node)
            throws BackupRejectedException, IOException {
        try {
            new Restore(backup, config, node.disk(), scene.thread(node), BackupProgress.NONE).write();
        } catch (NodeDied _) {
            return false;
        } catch (IOException e) {
            if (node.isUp()) throw e;
        }
        return node.isUp();
    }

    @Test
    void a_backup_whose_fsync_fails_leaves_the_previous_one_intact() throws Exception {
        var scene = new Scene(1);
        scene.backUp();
        var before = scene.wholeEnd();
        scene.again();
        scene.cluster.grow(MORE);
        scene.disk().faults().failFsyncs(file -> file.endsWith("00000000000000016384"), Integer.MAX_VALUE);

        assertThatThrownBy(scene::backUp).isInstanceOf(IOException.class).hasMessageContaining("Input/output error");

        scene.again();
        assertThat(BackupManifest.read(scene.disk())
                        .map(manifest -> manifest.shards().getFirst().end()))
                .isEqualTo(before);
        scene.assertNextRunCompletes();
    }

    @Test
    void a_restore_names_the_corrupt_file_of_its_backup() throws Exception {
        var scene = new Scene(1);
        scene.backUp();
        scene.segments().rot("00000000000000004096", 700, 3);

        assertThatThrownBy(
                        () -> restores(scene.disk(), restoredNode(), scene, CommandMachine.start(scene.world, "new")))
                .hasMessageContainingAll("is corrupt at position 4608", "00000000000000004096", "use another backup");
    }

    @Test
    void a_restore_names_the_checkpoint_that_its_backup_lacks() throws Exception {
        var scene = new Scene(1);
        scene.cluster.deleteBelow(4096);
        scene.backUp();
        var shard = scene.disk().directory("group-0");
        shard.names().stream().filter(name -> name.startsWith("state")).forEach(shard::delete);

        assertThatThrownBy(
                        () -> restores(scene.disk(), restoredNode(), scene, CommandMachine.start(scene.world, "new")))
                .hasMessageContaining("the backup lacks file group-0/state");
    }

    @Test
    @Tag("long")
    void a_restore_fails_if_any_fsync_fails() throws Exception {
        var scene = new Scene(1);
        scene.backUp();
        for (int failing = 1; ; failing++) {
            var node = CommandMachine.start(scene.world, "new");
            var left = new AtomicInteger(failing);
            node.disk().faults().failFsyncs(_ -> left.decrementAndGet() == 0, 1);

            var thrown = catchThrowable(() -> restores(scene.disk(), restoredNode(), scene, node));

            node.cutPower();
            if (left.get() > 0) {
                assertThat(thrown).isNull();
                assertThat(failing).isGreaterThan(5);
                return;
            }
            assertThat(thrown).as("fsync %d", failing).hasStackTraceContaining("Input/output error");
        }
    }
}
