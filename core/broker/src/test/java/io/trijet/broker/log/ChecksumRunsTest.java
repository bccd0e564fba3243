// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.WaitingCaller;
import io.trijet.environment.Lane;
import io.trijet.environment.NodeId;
import io.trijet.environment.Scope;
import io.trijet.environment.Tuning;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DamagePolicy;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.StorageContext;
import io.trijet.storage.record.RecordKind;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Checksums of one shard's log. Each segment is a step, and the first one is taken at once: what a test does
/// next comes between two steps.
final class ChecksumRunsTest {
    private static final int SEGMENT = 64 * 1024;
    private static final long END = 3L * SEGMENT;

    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final Scope scope = Scope.on(startedLane());
    private final WaitingCaller first = new WaitingCaller();
    private final WaitingCaller second = new WaitingCaller();

    @Test
    void a_checksum_ends_at_the_truncation_point_if_the_log_is_truncated_meanwhile() {
        onLane((log, runs) -> {
            runs.request(0, END, first);
            log.truncateTo(SEGMENT);
        });
        assertThat(first.answer().map(LogChecksum::to)).contains((long) SEGMENT);
    }

    /// Else a node that leaves while somebody compares its log ends with an error.
    @Test
    void a_checksum_ends_early_if_the_log_is_closed_meanwhile() {
        onLane((log, runs) -> {
            runs.request(0, END, first);
            scope.close();
            log.close();
        });
        assertThat(first.answer().map(LogChecksum::to)).contains((long) SEGMENT);
    }

    @Test
    void concurrent_requests_for_the_same_range_share_one_result() {
        onLane((_, runs) -> {
            runs.request(0, END, first);
            runs.request(0, END, second);
        });
        assertThat(first.answer().map(LogChecksum::to)).contains(END);
        assertThat(second.answer()).isEqualTo(first.answer());
    }

    @Test
    void a_concurrent_request_for_another_range_is_rejected_with_the_reason() {
        onLane((_, runs) -> {
            runs.request(0, END, first);
            runs.request(SEGMENT, END, second);
        });
        assertThat(first.answer()).isPresent();
        assertThat(second.answer()).isEmpty();
        assertThat(second.rejection()).contains("a checksum of [0, 196608), now at 65536, is being computed");
    }

    @Test
    void a_run_whose_caller_has_gone_ends_and_makes_room_for_another() {
        onLane((_, runs) -> {
            runs.request(0, END, first);
            first.leave();
            runs.request(SEGMENT, END, second);
        });
        assertThat(first.answer()).isEmpty();
        assertThat(second.answer().map(LogChecksum::from)).contains((long) SEGMENT);
    }

    private Lane startedLane() {
        machine.start();
        return machine.lane("group");
    }

    private interface Work {
        void on(CommitLog log, ChecksumRuns runs) throws IOException;
    }

    /// Does the work on the lane of a log of three segments, and lets all that follows happen.
    private void onLane(Work work) {
        machine.lane("group").run(() -> {
            try {
                var log = log();
                work.on(log, new ChecksumRuns(log, log::writtenEnd, scope, Tuning.STANDARD));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        world.runFor(1_000_000_000);
    }

    private CommitLog log() throws IOException {
        var environment = machine.environment();
        var context =
                new StorageContext(environment.disk(), machine.lane("group"), environment.clock(), environment.meter());
        var identity = new LogIdentity("cluster", "group");
        var config = StorageConfig.withSegments(SEGMENT);
        CommitLog.format(context, identity, config);
        var log = CommitLog.open(context, identity, config, DamagePolicy.REFUSE);
        while (log.end() < END) log.append(RecordKind.STATE, 1, 1000, (target, _) -> target.fill((byte) 1));
        log.write();
        return log;
    }
}
