// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.name.Names;
import io.trijet.replication.ReplicationMetric;
import io.trijet.world.SimulatedNode;
import java.io.IOException;
import java.util.List;

/// The scenario of `Fault.FLOOD`: producers of both protocols offer several times what the cluster can store, until the
/// nodes shed sends. Small heaps and slow disks make that capacity low. Half of the runs also have faults.
final class FloodScenario {
    static final String TOPIC = "flood";
    static final int BODY_BYTES = 1_500;
    static final long PAUSE_NANOS = 3 * RunPlan.MILLI;

    private static final int SEND_COUNT = 1_600;

    private final ScenarioCluster stage;
    private final SimulatedCluster cluster;

    FloodScenario(ScenarioCluster stage) {
        this.stage = stage;
        cluster = stage.cluster;
    }

    void run() throws IOException {
        for (var member : cluster.members()) member.machine().heap(MemoryPressure.heapBytes(stage.world, member.id()));
        stage.form();
        var queue = stage.createQueue(TOPIC, "");
        var remoting = new RemotingFlood(stage, queue);
        var grpc = new GrpcFlood(stage);
        boolean isUndisturbed = flood(remoting, grpc);
        stage.awaitHealthy();
        var client = new BlockingClient(stage, "committer");
        remoting.commit(client);
        grpc.commit();
        client.send(queue, "after the flood");
        stage.finish();
        check(remoting, grpc, isUndisturbed);
    }

    /// Runs the flood, and returns true if there was neither a fault nor a leader change.
    private boolean flood(RemotingFlood remoting, GrpcFlood grpc) {
        long termCount = stage.count(ReplicationMetric.TERMS_OPENED);
        long fsyncNanos = stage.chance.nextLong(200, 300) * RunPlan.MILLI;
        for (var member : cluster.members()) member.machine().disk().faults().slowUntil(Long.MAX_VALUE, fsyncNanos);
        var faults = new FaultInjector(cluster, new SimulatedOperator(cluster), List.of());
        boolean hasFaults = stage.chance.nextBoolean();
        if (hasFaults) faults.start();
        // Concurrent floods usually exhaust the leader's memory; consecutive ones fill their send windows.
        int grpcStart = stage.chance.nextInt(3) == 0 ? 0 : 2 * SEND_COUNT;
        for (int step = 0; step < grpcStart + SEND_COUNT; step++) {
            if (step < SEND_COUNT) remoting.send();
            if (step >= grpcStart) grpc.send();
            stage.world.runFor(PAUSE_NANOS);
        }
        stage.await("every send of a flood ends", () -> remoting.isIdle() && grpc.isIdle());
        faults.repair();
        var machines = cluster.members().stream().map(SimulatedMember::machine).toList();
        stage.await("stalled event loops run again", () -> machines.stream().noneMatch(SimulatedNode::isStalled));
        stage.await(
                "stopping nodes have stopped", () -> cluster.members().stream().noneMatch(SimulatedMember::isLeaving));
        return !hasFaults && stage.count(ReplicationMetric.TERMS_OPENED) == termCount;
    }

    private void check(RemotingFlood remoting, GrpcFlood grpc, boolean isUndisturbed) {
        var member = stage.any(cluster.members());
        var stored = LogDump.of(member, TOPIC, _ -> 0);
        var halves = LogDump.of(member, Names.HALF_TOPIC, _ -> 0);
        var report = stage.reporter("a flood is stored as it was answered");
        remoting.sends.check(stored, halves, 1, report);
        // A node repeats a version 5 send whose outcome it does not know.
        grpc.sends.check(stored, halves, isUndisturbed ? 1 : Integer.MAX_VALUE, report);
        long droppedCount = stage.count(BrokerMetric.SENDS_REFUSED_ONE_WAY);
        if (remoting.mayHang()) cluster.situations().met(Situation.ONE_WAY_SEND_DROPPED, droppedCount);
        if (!isUndisturbed) return;
        remoting.sends.checkUndisturbed(
                stored, droppedCount + stage.count(BrokerMetric.ONE_WAY_REQUESTS_ABANDONED), report);
        grpc.sends.checkUndisturbed(stored, 0, report);
    }
}
