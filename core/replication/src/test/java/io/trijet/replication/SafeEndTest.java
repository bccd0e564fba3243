// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.replication.state.HardStateStore;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// What must not raise or preserve the safe end of two replicas without elections.
final class SafeEndTest {
    /// Writes more than is shipped at once.
    private static void sendBacklog(ReplicatedShard cluster) {
        for (int i = 0; i < 100; i++) assertThat(cluster.member(0).send(1000)).isTrue();
        cluster.run(SECOND);
    }

    @Test
    void records_of_an_older_term_become_safe_only_with_the_opening_of_the_new_one() {
        var cluster = ReplicatedShard.running(1, ReplicationMode.SYNC, 2);
        var leader = cluster.member(0);
        long before = leader.replication().safeEnd();
        cluster.member(1).node.kill();
        sendBacklog(cluster);
        leader.node.kill();
        cluster.startAll();

        cluster.await("a higher safe end", () -> leader.replication().safeEnd() > before);
        assertThat(leader.replication().safeEnd())
                .isGreaterThan(leader.log().terms().getLast().position());
    }

    @Test
    void a_replica_with_unrepaired_damage_makes_nothing_safe() {
        var cluster = ReplicatedShard.running(2, ReplicationMode.SYNC, 2);
        var follower = cluster.member(1);
        cluster.sendSafely(0, 3);
        for (var member : cluster.members) {
            var segments = member.disk().directory("group-0").directory("log");
            segments.rot(segments.names().getFirst(), cluster.acked.getFirst().end() - 100, 3);
        }
        cluster.await("damage found", () -> !follower.log().corruptRanges().isEmpty());

        assertThat(cluster.member(0).send(100)).isTrue();
        cluster.run(SECOND);
        assertThat(follower.log().persistedEnd())
                .isEqualTo(cluster.member(0).log().end());
        assertThat(cluster.acked).hasSize(3);
    }

    @Test
    void a_truncation_lowers_the_stored_safe_end() throws IOException {
        var cluster = ReplicatedShard.running(3, ReplicationMode.ASYNC, 2);
        var former = cluster.member(0);
        cluster.network.isolate(former.id());
        cluster.sendSafely(0, 3);
        cluster.run(2 * cluster.config.pace().safeMark().toNanos());
        cluster.promote(1, true);
        cluster.network.healAll();
        cluster.await("the truncation", () -> !former.truncations.isEmpty());
        former.node.cutPower();
        former.node.start();

        assertThat(new HardStateStore(former.memory(), true).safeEndFile().marked())
                .isLessThanOrEqualTo(former.truncations.getFirst());
    }

    @Test
    void a_draining_leader_waits_for_a_slow_replica_and_acknowledges_nothing_more() {
        var cluster = ReplicatedShard.running(4, ReplicationMode.ASYNC, 2);
        var leader = cluster.member(0);
        var follower = cluster.member(1);
        var replicaEnds = new ArrayList<Long>();
        follower.disk().faults().stallUntil(cluster.world.nanos() + SECOND / 4);
        leader.send(100);
        leader.lane()
                .run(() -> leader.replication()
                        .drain(() -> replicaEnds.add(follower.log().persistedEnd())));
        cluster.run(SECOND);

        assertThat(replicaEnds).containsExactly(leader.log().end());
        assertThat(cluster.acked).isEmpty();
    }
}
