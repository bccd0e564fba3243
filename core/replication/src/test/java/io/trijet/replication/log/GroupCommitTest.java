// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.environment.Scope;
import io.trijet.environment.Tuning;
import io.trijet.replication.ReplicatedShard;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DamagePolicy;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.record.RecordKind;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GroupCommitTest {
    private static final long GATHER_NANOS = Duration.ofMillis(2).toNanos();
    private static final long STEP_NANOS = GATHER_NANOS / 20;
    private static final int HEADER = 32;

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final List<IOException> failures = new ArrayList<>();
    private final CommitLog log;
    private Scope scope;
    private GroupCommit commit;
    private boolean leads = true;
    private int gathered;

    GroupCommitTest() throws IOException {
        var environment = node.start();
        scope = Scope.on(node.lane("g"));
        var context = new StorageContext(node.disk().directory("g"), node.lane("g"), environment.clock(), node.meter());
        CommitLog.format(context, ReplicatedShard.IDENTITY, ReplicatedShard.STORAGE);
        log = CommitLog.open(context, ReplicatedShard.IDENTITY, ReplicatedShard.STORAGE, DamagePolicy.REFUSE);
        commit = new GroupCommit(
                log, scope, node.clock(), GATHER_NANOS, () -> gathered++, failures::add, Tuning.STANDARD);
    }

    private void gatherFor(Duration time) {
        commit = new GroupCommit(
                log, scope, node.clock(), time.toNanos(), () -> gathered++, failures::add, Tuning.STANDARD);
    }

    private void write(int bytes) {
        node.lane("g").run(() -> {
            try {
                for (int left = bytes; left > 0; left -= 1024)
                    log.append(RecordKind.MESSAGES, 1, Math.min(left, 1024) - HEADER, (_, _) -> {});
                log.write();
                commit.written(leads);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private long fsyncs() {
        return node.meter().count(StorageMetric.FSYNC_NANOS);
    }

    private void settle() {
        world.runFor(GATHER_NANOS * 100);
    }

    @Test
    void after_a_small_fsync_the_next_begins_at_once() {
        write(GroupCommit.GATHER_FROM_BYTES.standard() - 8);
        write(64);
        settle();
        assertThat(fsyncs()).isEqualTo(2);
        assertThat(log.persistedEnd()).isEqualTo(log.end());
    }

    @Test
    void writes_after_a_large_fsync_are_gathered_into_one_fsync() {
        write(GroupCommit.GATHER_FROM_BYTES.standard());
        for (int i = 0; i < 19; i++) {
            write(64);
            world.runFor(STEP_NANOS);
        }
        settle();
        assertThat(fsyncs()).isEqualTo(2);
        assertThat(log.persistedEnd()).isEqualTo(log.end());
    }

    @Test
    void deferred_records_are_shipped_when_their_fsync_begins() {
        write(GroupCommit.GATHER_FROM_BYTES.standard());
        long fsynced = log.end();
        assertThat(commit.isDeferred(fsynced)).isFalse();
        write(64);
        assertThat(commit.isDeferred(fsynced)).isTrue();
        assertThat(commit.isDeferred(fsynced - 64)).isFalse();
        settle();
        assertThat(gathered).isEqualTo(1);
        assertThat(commit.isDeferred(fsynced)).isFalse();
    }

    @Test
    void a_follower_fsyncs_at_once_what_its_leader_has_gathered() {
        leads = false;
        gatherFor(Duration.ofHours(1));
        write(GroupCommit.GATHER_FROM_BYTES.standard());
        write(64);
        settle();
        assertThat(log.persistedEnd()).isEqualTo(log.end());
    }

    @Test
    void the_fsync_starts_at_once_when_enough_bytes_are_waiting() {
        gatherFor(Duration.ofHours(1));
        write(GroupCommit.GATHER_FROM_BYTES.standard());
        long first = log.end();
        write(GroupCommit.ENOUGH_BYTES.standard() - 64);
        settle();
        assertThat(log.persistedEnd()).isEqualTo(first);
        write(64);
        settle();
        assertThat(log.persistedEnd()).isEqualTo(log.end());
    }

    @Test
    void a_write_that_arrives_after_the_gathering_period_is_fsynced_at_once() {
        write(GroupCommit.GATHER_FROM_BYTES.standard());
        settle();
        write(64);
        write(64);
        settle();
        assertThat(fsyncs()).isEqualTo(3);
    }

    /// A burst of small appends that takes longer than the longest wait to become safe.
    private void slowBurst() {
        for (int i = 0; i < BurstRule.FROM_WRITERS.standard(); i++) commit.appended();
        write(64);
        world.runFor(10 * GATHER_NANOS);
        commit.safe(log.end());
    }

    @Test
    void the_first_write_of_a_burst_is_deferred_until_the_other_writers_arrive() {
        slowBurst();
        long first = log.end();
        commit.appended();
        write(64);
        assertThat(commit.isDeferred(first)).isTrue();
        for (int i = 1; i < BurstRule.FROM_WRITERS.standard(); i++) commit.appended();
        write(64);
        assertThat(commit.isDeferred(first)).isFalse();
    }

    @Test
    void the_first_write_of_a_burst_is_fsynced_if_no_other_follows() {
        slowBurst();
        commit.appended();
        write(64);
        settle();
        assertThat(gathered).isEqualTo(1);
        assertThat(log.persistedEnd()).isEqualTo(log.end());
    }

    @Test
    void a_stopped_group_commit_starts_no_more_fsyncs() {
        write(GroupCommit.GATHER_FROM_BYTES.standard());
        long fsynced = log.end();
        write(64);
        node.lane("g").run(scope::close);
        write(64);
        settle();
        assertThat(log.persistedEnd()).isEqualTo(fsynced);
    }

    @Test
    void a_disk_that_fails_while_an_fsync_is_put_off_is_reported() throws IOException {
        write(GroupCommit.GATHER_FROM_BYTES.standard());
        write(64);
        node.lane("g").run(() -> {
            try {
                log.append(RecordKind.MESSAGES, 1, 64, (_, _) -> {});
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        node.disk().faults().failWrites(_ -> true, 100);
        settle();
        assertThat(failures).isNotEmpty();
    }
}
