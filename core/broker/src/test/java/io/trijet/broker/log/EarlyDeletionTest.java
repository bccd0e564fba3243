// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.cluster.BrokerMetric;
import io.trijet.replication.ReplicationMode;
import org.junit.jupiter.api.Test;

/// Disks that are 90 % full. The log has 30 segments of a MiB, none of them old.
final class EarlyDeletionTest {
    private static final String BODY = "x".repeat(340_000);
    private static final long MIB = 1 << 20;

    private static ConsumerWorld filled(ReplicationMode mode, int nodes, String attributes) {
        var world = ConsumerWorld.of(mode, nodes);
        world.createTopic("T", 1, attributes);
        for (int i = 0; i < 90; i++) world.send("T", 0, BODY);
        world.world.runFor(15 * SECOND);
        return world;
    }

    /// What the node stores is all that the disk has.
    private static void shrinkDisk(ConsumerWorld.Node node) {
        var disk = node.machine().disk();
        disk.capacity((disk.capacity() - disk.usableBytes()) * 100 / 90);
    }

    private static long deletedLater(ConsumerWorld world) {
        world.world.runFor(120 * SECOND);
        return world.leader().count(BrokerMetric.LOG_BYTES_DELETED);
    }

    @Test
    void a_log_that_fills_the_disk_is_deleted_until_there_is_room() {
        var world = filled(ReplicationMode.SINGLE, 1, "");
        var disk = world.leader().machine().disk();
        shrinkDisk(world.leader());

        assertThat(deletedLater(world)).isBetween(MIB, 5 * MIB);
        assertThat(disk.usableBytes()).isGreaterThan(disk.capacity() * 15 / 100);
    }

    @Test
    void foreign_files_that_fill_the_disk_cost_no_message() {
        var world = filled(ReplicationMode.SINGLE, 1, "");
        var disk = world.leader().machine().disk();
        disk.capacity(1000 * MIB);
        disk.limitFreeSpace(100 * MIB);

        assertThat(deletedLater(world)).isZero();
        assertThat(world.leader().broker().warnings())
                .singleElement()
                .asString()
                .contains("90 % full", "not deleted early");
    }

    @Test
    void a_log_of_kept_messages_is_not_deleted_early_because_that_frees_nothing() {
        var world = filled(ReplicationMode.SINGLE, 1, "+reserve.time=8760");
        shrinkDisk(world.leader());

        assertThat(deletedLater(world)).isZero();
    }

    @Test
    void the_leaders_disk_deletes_nothing_while_a_majority_has_room() {
        var world = filled(ReplicationMode.RAFT, 3, "");
        shrinkDisk(world.leader());

        assertThat(deletedLater(world)).isZero();
    }

    @Test
    void early_deletion_runs_if_a_majority_of_disks_is_tight_although_the_leader_has_space() {
        var world = filled(ReplicationMode.RAFT, 3, "");
        for (int node = 0; node < 3; node++) if (!world.node(node).leads()) shrinkDisk(world.node(node));

        assertThat(deletedLater(world)).isBetween(MIB, 5 * MIB);
    }

    @Test
    void a_replica_that_is_down_counts_as_having_space_only_for_a_while() {
        var world = filled(ReplicationMode.RAFT, 3, "");
        shrinkDisk(world.leader());
        world.node(world.node(2).leads() ? 1 : 2).kill();

        assertThat(deletedLater(world)).isZero();

        world.world.runFor(180 * SECOND);
        assertThat(deletedLater(world)).isBetween(MIB, 5 * MIB);
    }
}
