// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

/// A reason for requests to wait at a node of a cluster with three members and one shard.
enum Obstacle {
    /// Only polls wait, and requests for a client that does not answer.
    NONE,
    /// The followers' fsyncs hang, so nothing is committed.
    STALLED_COMMITS,
    /// The node is the leader, and has not yet noticed that both followers hang.
    LOST_QUORUM,
    /// The node is a follower, and has not yet noticed that the leader hangs.
    HUNG_LEADER,
    /// The node has noticed that the leader hangs, and the election does not end.
    ELECTION,
    /// The event loop of the node's shard is blocked, while another loop reads requests.
    BLOCKED_LOOP;

    /// Returns true if clients connect to the leader, where `drawn` decides if either role will do.
    boolean isAtLeader(boolean drawn) {
        return this == LOST_QUORUM || (drawn && this != HUNG_LEADER && this != ELECTION);
    }

    /// Raises the obstacle. Disks and event loops recover after `millis`, and hung nodes at `remove`.
    void raise(ScenarioCluster stage, SimulatedMember node, long millis) {
        long endNanos = stage.world.nanos() + millis * RunPlan.MILLI;
        var leader = stage.leader(SimulatedCluster.SHARD);
        for (var member : stage.cluster.members()) {
            var machine = member.machine();
            switch (this) {
                case NONE -> {}
                case STALLED_COMMITS -> {
                    if (member != leader) machine.disk().faults().stallUntil(endNanos);
                }
                case LOST_QUORUM, ELECTION -> {
                    if (member != node) machine.pause();
                }
                case HUNG_LEADER -> {
                    if (member == leader) machine.pause();
                }
                case BLOCKED_LOOP -> {
                    if (member == node) machine.lane(SimulatedCluster.SHARD).stallUntil(endNanos);
                }
            }
        }
        if (this != ELECTION) return;
        var leaders = node.broker().orElseThrow().parts().routes().leaders();
        stage.await("a node notices that its leader hangs", () -> leaders.of(0).isEmpty());
    }

    static void remove(ScenarioCluster stage) {
        for (var member : stage.cluster.members()) {
            member.machine().disk().faults().clear();
            member.machine().resume();
        }
    }
}
