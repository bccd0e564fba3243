// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Members that get the processor only now and then.
final class StarvationTest {
    private static long term(ReplicatedShard cluster) {
        return cluster.member(0).replication().leadership().term();
    }

    @Test
    void a_machine_that_stood_still_has_the_same_leader_afterwards() {
        for (int seed = 0; seed < 10; seed++) {
            var cluster = ReplicatedShard.running(200 + seed, ReplicationMode.RAFT, 3);
            cluster.run(5 * SECOND);
            long term = term(cluster);
            cluster.members.forEach(member -> member.node.pause());
            cluster.run(4 * SECOND);
            cluster.members.forEach(member -> member.node.resume());
            cluster.run(5 * SECOND);
            assertThat(term(cluster)).as("term with seed " + seed).isEqualTo(term);
        }
    }

    /// The preferred leader was silent for a second, again and again: it is only given its group back when it
    /// is calm.
    @Test
    void leadership_does_not_return_to_a_preferred_member_that_keeps_pausing() {
        var cluster = ReplicatedShard.running(220, ReplicationMode.RAFT, 3);
        cluster.run(5 * SECOND);
        for (int i = 0; i < 60; i++) {
            cluster.member(0).node.pause();
            cluster.run(1_300 * MILLI);
            cluster.member(0).node.resume();
            cluster.run(700 * MILLI);
        }
        assertThat(term(cluster)).as("terms in two minutes").isLessThanOrEqualTo(6);
        cluster.await("the preferred leader", 200 * SECOND, () -> cluster.leader() == 0);
    }
}
