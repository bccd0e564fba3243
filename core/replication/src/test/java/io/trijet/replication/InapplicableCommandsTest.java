// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// An operator's command that does not apply is rejected with the reason, and the leader stays.
final class InapplicableCommandsTest {
    private static RecoveryOutcome recover(ReplicatedShard cluster, ShardMember member, RecoveryRequest request) {
        var outcomes = new ArrayList<RecoveryOutcome>();
        member.lane().run(() -> member.replication().recover(request, outcomes::add));
        cluster.await("an outcome of the recovery", () -> !outcomes.isEmpty());
        return outcomes.getFirst();
    }

    @Test
    void a_single_node_neither_transfers_nor_recovers() {
        var cluster = ReplicatedShard.running(1, ReplicationMode.SINGLE, 1);
        assertThat(cluster.transfer(0, 0))
                .isInstanceOf(TransferOutcome.Rejected.class)
                .asString()
                .contains("only one node");
        assertThat(recover(cluster, cluster.member(0), RecoveryRequest.WITHOUT_LOSS)
                        .why())
                .contains("only to mode raft");
        cluster.sendSafely(0, 1);
    }

    @Test
    void a_raft_follower_is_not_promoted() {
        var cluster = ReplicatedShard.running(1, ReplicationMode.RAFT, 3);
        assertThat(cluster.promote(1, true))
                .isInstanceOf(PromoteOutcome.Rejected.class)
                .asString()
                .contains("'trijet leader transfer'");
        cluster.sendSafely(0, 1);
    }
}
