// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.wire.MemberCodec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A replica that missed more terms than a hello can list.
final class ManyTermsTest {
    @ParameterizedTest
    @CsvSource({"RAFT, true", "RAFT, false", "SYNC, true", "SYNC, false"})
    void a_replica_that_missed_many_terms_continues_its_log(ReplicationMode mode, boolean isStartDeleted) {
        var cluster = ReplicatedShard.running(1, mode, 3);
        cluster.sendSafely(0, 200);
        cluster.awaitInSync(0);
        for (var member : cluster.members) member.checkpoint();
        cluster.run(ReplicatedShard.SECOND);
        if (isStartDeleted) deleteStart(cluster);
        var away = cluster.member(2);
        long start = cluster.member(0).log().startPosition();
        var lastSeen = away.log().terms().getLast();
        away.node.kill();

        int leader = 0;
        while (MemberCodec.latest(cluster.member(leader).log().terms()).contains(lastSeen)) {
            leader = 1 - leader;
            lead(cluster, leader);
        }
        cluster.member(leader).checkpoint();
        away.start();
        cluster.await("in sync", () -> !away.failures.isEmpty() || cluster.isInSync(cluster.leader()));

        assertThat(away.failures).isEmpty();
        cluster.run(ReplicatedShard.SECOND);
        lead(cluster, 2);
        assertThat(away.log().startPosition()).isLessThanOrEqualTo(start);
        cluster.assertNothingLost(2);
        cluster.assertSameBytes();
    }

    private static void deleteStart(ReplicatedShard cluster) {
        cluster.member(0).deleteWhatIsNotNeeded();
        cluster.run(ReplicatedShard.SECOND);
        cluster.member(1).deleteWhatIsNotNeeded();
        assertThat(cluster.member(0).log().startPosition()).isPositive();
    }

    private static void lead(ReplicatedShard cluster, int next) {
        if (cluster.mode == ReplicationMode.RAFT) cluster.transfer(cluster.awaitLeader(), next);
        else cluster.promote(next, false);
        cluster.awaitInSync(next);
        cluster.sendSafely(next, 1);
    }
}
