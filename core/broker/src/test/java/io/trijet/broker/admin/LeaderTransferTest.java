// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.TransferOutcome;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// An operator moves the lead of a group and asks whatever node is at hand.
class LeaderTransferTest {
    private static TransferOutcome transfer(ConsumerWorld world, ConsumerWorld.Node asked, String to) {
        var outcomes = new ArrayList<TransferOutcome>();
        asked.broker().transfer(ConsumerWorld.SHARD, new NodeId(to), outcomes::add);
        world.world.runUntil(() -> !outcomes.isEmpty(), 10 * ConsumerWorld.SECOND);
        return outcomes.getFirst();
    }

    @Test
    void a_leadership_transfer_can_be_requested_at_any_node() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        for (int asked = 0; asked < 3; asked++) {
            for (int to = 0; to < 3; to++) {
                assertThat(transfer(world, world.node(asked), "n" + to))
                        .as("n%d asked to hand over to n%d", asked, to)
                        .isInstanceOf(TransferOutcome.Transferred.class);
                world.settle();
                assertThat(world.node(to).leads()).isTrue();
            }
        }
    }

    @Test
    void a_forwarded_transfer_request_returns_the_leaders_rejection() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        var asked = world.leader() == world.node(0) ? world.node(1) : world.node(0);
        assertThat(transfer(world, asked, "n7"))
                .isInstanceOfSatisfying(
                        TransferOutcome.Rejected.class,
                        rejected -> assertThat(rejected.why()).contains("n7 is not a member"));
    }

    @Test
    void a_transfer_request_is_not_forwarded_to_a_leader_of_the_old_version() {
        var world = ConsumerWorld.ofOldVersion(ReplicationMode.RAFT, 3);
        var asked = world.leader() == world.node(0) ? world.node(1) : world.node(0);
        assertThat(transfer(world, asked, asked.machine().id().name()))
                .isInstanceOfSatisfying(
                        TransferOutcome.Rejected.class,
                        rejected -> assertThat(rejected.why()).contains("lead"));
    }

    @Test
    void an_offset_committed_just_before_a_transfer_reaches_the_new_leader() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        world.settle();
        world.createTopic("T", 1);
        var line = world.connect();
        var first = world.leader();
        var next = first == world.node(0) ? world.node(1) : world.node(0);
        world.heartbeat(first, line, "c1", "g", "T", "*");
        world.world.runFor(ConsumerWorld.SECOND);
        var progress = Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "commitOffset", "75");
        assertThat(world.ask(first, line, RequestCode.UPDATE_CONSUMER_OFFSET, progress)
                        .code())
                .isZero();

        assertThat(transfer(world, first, next.machine().id().name())).isInstanceOf(TransferOutcome.Transferred.class);

        var reported = world.ask(next, world.connect(), RequestCode.QUERY_CONSUMER_OFFSET, progress);
        assertThat(reported.fields().get("offset")).isEqualTo("75");
    }
}
