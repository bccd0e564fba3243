// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.log.ChecksumCaller;
import io.trijet.broker.log.LogChecksum;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.SendOutcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Reading of long logs beside heartbeats: on disks that are so slow that all of it takes seconds,
/// nobody is suspected and nobody loses a lead.
final class LongRunTest {
    private static final long LOG_BYTES = 4 << 20;
    private static final int BODY_BYTES = 16 * 1024;
    /// A network disk at its limit: 2 MB/s.
    private static final long NANOS_PER_KIB = 500_000;

    private final Scene scene = Scene.of(ReplicationMode.RAFT, 3, 1, 256 * 1024);

    @BeforeEach
    void a_long_log_on_slow_disks() {
        while (scene.replication(scene.leader()).end() < LOG_BYTES) {
            for (int i = 0; i < 32; i++) sendLarge();
            scene.pass(500);
        }
        scene.untilEqual();
        for (var member : scene.cluster().members()) member.machine().disk().readTakes(NANOS_PER_KIB);
    }

    private void sendLarge() {
        var id = scene.nextId();
        var load = new SendProtocol.Load(
                Scene.QUEUE, List.of(new SendProtocol.Draft(id, MessageBodies.of(id, BODY_BYTES))));
        List<SendOutcome> outcomes = new ArrayList<>();
        scene.caller("filler")
                .request(
                        scene.leader(),
                        SendProtocol.request(load, 1, scene.world().nanos()),
                        reply -> outcomes.add(SendProtocol.outcome(reply)));
        scene.until("a large message is acknowledged", () -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly(SendOutcome.OK);
    }

    @Test
    void a_checksum_of_the_whole_log_does_not_cause_an_election() {
        var leader = scene.leader();
        long term = scene.replication(leader).leadership().term();
        long asked = scene.world().nanos();
        var caller = new Asking();
        leader.broker().orElseThrow().checksum(SimulatedCluster.SHARD, 0, Long.MAX_VALUE, caller);
        scene.until("there is a checksum", () -> caller.answer.isPresent());

        assertThat(caller.answer.orElseThrow().to()).isGreaterThanOrEqualTo(LOG_BYTES);
        assertThat(scene.world().nanos() - asked)
                .as("long enough to be declared down")
                .isGreaterThan(2 * RunPlan.SECOND);
        scene.sendAcknowledged(1);
        assertThat(scene.leader()).isSameAs(leader);
        assertThat(scene.replication(leader).leadership().term()).isEqualTo(term);
        assertThat(suspicions()).isZero();
    }

    @Test
    void a_member_that_indexes_all_of_its_log_anew_is_not_suspected() throws IOException {
        var follower = scene.cluster().members().stream()
                .filter(member -> member != scene.leader())
                .findFirst()
                .orElseThrow();
        scene.kill(follower);
        forgetIndexes(follower);
        scene.pass(2_000);
        long before = suspicions();
        scene.start(follower);
        scene.until("it has begun", () -> follower.broker().isPresent());
        long began = scene.world().nanos();
        scene.until("all is indexed again", () -> isIndexed(follower));

        assertThat(scene.world().nanos() - began)
                .as("long enough to be declared down")
                .isGreaterThan(2 * RunPlan.SECOND);
        assertThat(suspicions()).isEqualTo(before);
    }

    private static void forgetIndexes(SimulatedMember member) throws IOException {
        var shard = member.machine().disk().directory("group-0");
        for (var index : List.of("queues", "keys")) {
            var directory = shard.directory(index);
            for (var name : directory.names()) directory.delete(name);
            directory.fsyncNames();
        }
    }

    private static boolean isIndexed(SimulatedMember member) {
        return SimulatedCluster.shard(member, SimulatedCluster.SHARD)
                .filter(shard -> shard.indexedEnd() >= LOG_BYTES)
                .isPresent();
    }

    /// How often members have suspected each other so far.
    private long suspicions() {
        return scene.cluster().members().stream()
                .mapToLong(member -> member.machine().meter().count(ReplicationMetric.SUSPECTED))
                .sum();
    }

    private static final class Asking implements ChecksumCaller {
        private Optional<LogChecksum> answer = Optional.empty();

        @Override
        public boolean isGone() {
            return false;
        }

        @Override
        public void done(LogChecksum checksum) {
            answer = Optional.of(checksum);
        }

        @Override
        public void rejected(String why) {
            throw new AssertionError(why);
        }
    }
}
