// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import static io.trijet.replication.ReplicatedShard.MILLI;
import static io.trijet.replication.ReplicatedShard.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.replication.LeaderClaim;
import io.trijet.replication.MemberHealth.State;
import io.trijet.replication.ReplicatedShard;
import io.trijet.replication.ReplicationMetric;
import io.trijet.replication.ReplicationMode;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FailureDetectorTest {
    @Test
    void a_member_that_runs_is_alive() {
        var cluster = ReplicatedShard.running(1, ReplicationMode.ASYNC, 3);
        cluster.run(5 * SECOND);
        assertThat(cluster.member(0).detector().all().values()).allMatch(health -> health.state() == State.ALIVE);
        assertThat(cluster.member(0).count(ReplicationMetric.DECLARED_DOWN)).isZero();
    }

    @Test
    void a_killed_member_is_suspected_at_once_and_down_well_within_a_second() {
        var cluster = ReplicatedShard.running(2, ReplicationMode.ASYNC, 3);
        cluster.run(SECOND);
        cluster.member(2).node.kill();
        cluster.run(5 * MILLI);
        assertThat(health(cluster)).isEqualTo("SUSPECT connection closed");
        cluster.run(300 * MILLI);
        assertThat(health(cluster)).isEqualTo("DOWN connection closed");
        assertThat(cluster.member(0).count(ReplicationMetric.DECLARED_DOWN)).isEqualTo(1);
    }

    @Test
    void a_member_that_loses_power_is_reported_down_within_a_second() {
        for (int seed = 0; seed < 20; seed++) {
            var cluster = ReplicatedShard.running(100 + seed, ReplicationMode.ASYNC, 3);
            cluster.run(SECOND + 7L * seed * MILLI);
            cluster.member(2).node.cutPower();
            long died = cluster.world.nanos();
            cluster.await("down", () -> health(cluster).equals("DOWN silent"));
            assertThat(cluster.world.nanos() - died).isLessThanOrEqualTo(SECOND);
        }
    }

    @Test
    void a_member_that_never_came_is_down() {
        var cluster = new ReplicatedShard(3, ReplicationMode.ASYNC, 3);
        cluster.member(0).start();
        assertThat(health(cluster)).isEqualTo("SUSPECT never heard");
        cluster.run(SECOND);
        assertThat(health(cluster)).isEqualTo("DOWN never heard");
    }

    /// The list of nodes names a new node before the detector does, and a long silence would start its repair.
    @Test
    void a_node_that_is_not_watched_yet_is_down_but_has_not_been_silent() {
        var cluster = ReplicatedShard.running(3, ReplicationMode.RAFT, 3);
        cluster.run(SECOND);
        var member = cluster.member(0);

        var health = member.detector().health(new NodeId("new"));

        assertThat(health.state()).isEqualTo(State.DOWN);
        assertThat(health.lastHeardNanos()).isEqualTo(member.node.clock().nanos());
    }

    @Test
    void a_member_that_comes_back_is_alive_at_its_first_heartbeat() {
        var cluster = ReplicatedShard.running(4, ReplicationMode.ASYNC, 3);
        cluster.member(2).node.kill();
        cluster.run(SECOND);
        cluster.member(2).start();
        cluster.await("alive", 200 * MILLI, () -> health(cluster).equals("ALIVE heard"));
    }

    @Test
    void a_member_that_leaves_is_down_at_once_and_a_late_heartbeat_does_not_bring_it_back() {
        var cluster = ReplicatedShard.running(5, ReplicationMode.ASYNC, 3);
        var leaving = cluster.member(2);
        leaving.detector().leave();
        cluster.run(5 * MILLI);
        assertThat(health(cluster)).isEqualTo("DOWN left");
        cluster.run(SECOND);
        assertThat(health(cluster)).isEqualTo("DOWN left");
    }

    @Test
    void a_yielding_member_stays_alive_and_is_known_to_yield_until_it_cancels_or_restarts() {
        var cluster = ReplicatedShard.running(5, ReplicationMode.RAFT, 3);
        var yielding = cluster.member(2);
        yielding.detector().yieldLeads();
        cluster.run(5 * MILLI);
        for (int each = 0; each < 3; each++)
            assertThat(cluster.member(each).detector().yields(yielding.id())).isTrue();
        assertThat(cluster.member(0).detector().yields(cluster.member(1).id())).isFalse();
        assertThat(health(cluster)).isEqualTo("ALIVE heard");

        yielding.detector().cancelYield();
        cluster.run(5 * MILLI);
        assertThat(cluster.member(0).detector().yields(yielding.id())).isFalse();

        yielding.detector().yieldLeads();
        cluster.run(5 * MILLI);
        yielding.node.kill();
        yielding.start();
        cluster.await("forgotten", SECOND, () -> !cluster.member(0).detector().yields(yielding.id()));
    }

    @Test
    void a_check_listener_runs_after_each_check_until_the_node_leaves() {
        var cluster = ReplicatedShard.running(9, ReplicationMode.ASYNC, 3);
        var looks = new int[1];
        cluster.member(0).detector().afterCheck(() -> looks[0]++);
        cluster.run(SECOND);
        assertThat(looks[0]).isBetween(18, 21);
        cluster.member(0).detector().leave();
        cluster.run(100 * MILLI);
        int before = looks[0];
        cluster.run(SECOND);
        assertThat(looks[0]).isEqualTo(before);
    }

    @Test
    void a_node_that_was_paused_does_not_declare_the_others_down() {
        var cluster = ReplicatedShard.running(6, ReplicationMode.ASYNC, 3);
        cluster.run(SECOND);
        cluster.member(0).node.pause();
        cluster.run(10 * SECOND);
        cluster.member(0).node.resume();
        cluster.run(500 * MILLI);
        assertThat(cluster.member(0).count(ReplicationMetric.DECLARED_DOWN)).isZero();
        assertThat(health(cluster)).isEqualTo("ALIVE heard");
    }

    @Test
    void a_member_that_pauses_repeatedly_gets_a_longer_timeout_until_it_is_stable() {
        var cluster = ReplicatedShard.running(12, ReplicationMode.ASYNC, 3);
        cluster.run(SECOND);
        for (int i = 0; i < 10; i++) {
            cluster.member(2).node.pause();
            cluster.run(1_500 * MILLI);
            cluster.member(2).node.resume();
            cluster.run(500 * MILLI);
        }
        assertThat(cluster.member(0).count(ReplicationMetric.DECLARED_DOWN)).isEqualTo(1);

        cluster.member(2).node.kill();
        cluster.run(300 * MILLI);
        assertThat(health(cluster)).isEqualTo("DOWN connection closed");

        cluster.member(2).start();
        cluster.run(70 * SECOND);
        cluster.member(2).node.pause();
        cluster.run(SECOND);
        assertThat(health(cluster)).isEqualTo("DOWN silent");
    }

    @Test
    void a_nodes_reported_trouble_makes_it_suspect_to_the_others() {
        var cluster = ReplicatedShard.running(7, ReplicationMode.ASYNC, 3);
        var troubled = cluster.member(2).detector();
        troubled.report("broker-a", Optional.of("its disk is slow"));
        cluster.run(200 * MILLI);
        assertThat(health(cluster)).isEqualTo("SUSPECT its disk is slow");
        assertThat(troubled.health(cluster.member(2).id()).reason()).isEqualTo("its disk is slow");
        troubled.report("broker-a", Optional.empty());
        cluster.run(200 * MILLI);
        assertThat(health(cluster)).isEqualTo("ALIVE heard");
    }

    @Test
    void health_changes_are_reported_in_order_on_the_listeners_lane() {
        var cluster = ReplicatedShard.running(8, ReplicationMode.ASYNC, 3);
        cluster.run(SECOND);
        var heard = new ArrayList<String>();
        var lane = cluster.member(0).lane();
        cluster.member(0).detector().onChange(lane, (member, health) -> {
            assertThat(lane.isCurrent()).isTrue();
            heard.add(member + " " + health.state());
        });
        cluster.run(MILLI);
        cluster.member(2).node.kill();
        cluster.run(SECOND);
        assertThat(heard).containsExactly("n2 SUSPECT", "n2 DOWN");
    }

    @Test
    void an_unknown_node_is_reported_as_down() {
        var cluster = ReplicatedShard.running(9, ReplicationMode.ASYNC, 2);
        var health = cluster.member(0).detector().health(new NodeId("n9"));
        assertThat(health.state()).isEqualTo(State.DOWN);
        assertThat(health.reason()).isEqualTo("it is not a member of the cluster");
    }

    @Test
    void a_heartbeat_survives_encoding_and_a_truncated_one_is_rejected() {
        var leads = List.of(new NodeHeartbeat.Lead(1L << 40, 1), new NodeHeartbeat.Lead(3, NodeHeartbeat.NOBODY));
        var heartbeat = new NodeHeartbeat(NodeHeartbeat.Intent.LEAVES, 2, 77, 1234, 5, leads, "a disk, with an ü");
        assertThat(NodeHeartbeat.decode(heartbeat.encode())).contains(heartbeat);
        var bytes = heartbeat.encode();
        for (long length = 0; length < 46; length++)
            assertThat(NodeHeartbeat.decode(bytes.asSlice(0, length))).isEmpty();
        var longest = new NodeHeartbeat(
                NodeHeartbeat.Intent.STAYS, 2, 77, 1, 1, List.of(), "x".repeat(NodeHeartbeat.MAX_TROUBLE_BYTES));
        assertThat(NodeHeartbeat.decode(longest.encode())).contains(longest);
        var longer = new NodeHeartbeat(
                NodeHeartbeat.Intent.STAYS, 2, 77, 1, 1, List.of(), "x".repeat(NodeHeartbeat.MAX_TROUBLE_BYTES + 1));
        assertThat(NodeHeartbeat.decode(longer.encode())).contains(longest);
    }

    @Test
    void a_heartbeat_reports_a_bounded_number_of_shards() {
        var max = new NodeHeartbeat(
                NodeHeartbeat.Intent.YIELDS,
                2,
                77,
                1,
                1,
                Collections.nCopies(NodeHeartbeat.MAX_SHARDS, new NodeHeartbeat.Lead(7, 1)),
                "a full house");
        assertThat(NodeHeartbeat.decode(max.encode())).contains(max);
        var bytes = max.encode();
        bytes.set(ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN), 24, (short)
                (NodeHeartbeat.MAX_SHARDS + 1));
        assertThat(NodeHeartbeat.decode(bytes)).isEmpty();
    }

    @Test
    void a_members_leader_claims_are_known_only_while_it_is_alive() {
        var cluster = ReplicatedShard.running(10, ReplicationMode.ASYNC, 3);
        var leader = new LeaderClaim(5, Optional.of(cluster.member(1).id()));
        cluster.member(2).detector().claim(() -> List.of(leader, new LeaderClaim(7, Optional.empty())));
        cluster.run(200 * MILLI);
        assertThat(cluster.member(0).detector().claims(cluster.member(2).id()))
                .containsExactly(leader, new LeaderClaim(7, Optional.empty()));
        cluster.member(2).node.kill();
        cluster.run(SECOND);
        assertThat(cluster.member(0).detector().claims(cluster.member(2).id())).isEmpty();
    }

    private static String health(ReplicatedShard cluster) {
        var health = cluster.member(0).detector().health(cluster.member(2).id());
        return health.state() + " " + health.reason();
    }
}
