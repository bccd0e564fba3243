// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.replication.ReplicationMode;
import io.trijet.simulation.checker.BurstSends;
import io.trijet.simulation.checker.Guarantee;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.SendOutcome;
import io.trijet.simulation.checker.Violation;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// An asynchronous producer of either protocol that pipelines many small sends, once during the faults. Nobody consumes
/// its topic, which keeps the burst cheap.
final class BurstProducer {
    /// The topic of the burst. Its prefix allows the user of version 5 clients to send to it.
    static final String TOPIC = "v5-bursts";

    /// The initial capacity of a shard's ring of pending appends.
    private static final int RING_COUNT = 1_024;
    private static final int BURST_COUNT = 1_400;
    /// A burst size that is enough to fill the request memory budget of a node with a small heap.
    private static final int SMALL_BURST_COUNT = 500;
    private static final long TIMEOUT_NANOS = 90 * RunPlan.SECOND;
    private static final NodeId MACHINE = new NodeId("burst");

    private final SimulatedCluster cluster;
    private final LivenessChecks demands;
    private final RandomGenerator chance;
    private final int count;
    private final BurstSends sends = new BurstSends();

    BurstProducer(SimulatedCluster cluster, LivenessChecks demands) {
        this.cluster = cluster;
        this.demands = demands;
        chance = cluster.world().random("burst producer");
        var faults = cluster.plan().faults();
        if (faults.contains(Fault.BURST)) count = BURST_COUNT;
        else count = faults.contains(Fault.SMALL_HEAPS) ? SMALL_BURST_COUNT : 0;
    }

    /// Creates the topic and schedules the burst. Call before the faults start.
    void start() {
        if (count == 0) return;
        var caller = new SimulatedClient(cluster, MACHINE);
        var setup = new TopicSetup(caller, TOPIC, 1, List.of());
        setup.start();
        demands.await("the topic of bursts is created", TIMEOUT_NANOS, setup::isDone);
        cluster.world().after(chance.nextLong(cluster.plan().faultNanos() + 1), () -> burst(caller));
    }

    private void burst(SimulatedClient caller) {
        var shard = any(cluster.initialShards());
        var leader = cluster.leader(shard).filter(SimulatedMember::acceptsClients);
        boolean isRaft = cluster.plan().mode() == ReplicationMode.RAFT;
        if (leader.isEmpty()) cluster.world().after(100 * RunPlan.MILLI, () -> burst(caller));
        else if (isRaft && !cluster.plan().faults().contains(Fault.UPGRADE) && chance.nextInt(3) == 0) sendOverGrpc();
        else send(caller, isRaft && chance.nextBoolean() ? any(cluster.members()) : leader.get(), shard);
    }

    private <T> T any(List<T> all) {
        return all.get(chance.nextInt(all.size()));
    }

    private void send(SimulatedClient caller, SimulatedMember node, String shard) {
        for (int number = 0; number < count; number++) {
            var id = "burst-" + number;
            var load = new SendProtocol.Load(
                    new QueueId(shard, TOPIC, 0), List.of(new SendProtocol.Draft(id, MessageBodies.of(id, 0))));
            caller.request(node, SendProtocol.request(load, 1, cluster.world().nanos()), reply -> {
                long position =
                        SendProtocol.positions(reply).stream().findFirst().orElse(-1L);
                sends.add(id, SendProtocol.outcome(reply), shard, position);
            });
        }
    }

    private void sendOverGrpc() {
        cluster.situations().met(Situation.VERSION_5_BURST_SENT);
        var client = new GrpcClient(cluster, MACHINE, "burst", SimulatedUsers.worker(cluster.plan()));
        for (int number = 0; number < count; number++) {
            var id = "burst-" + number;
            var request = SendMessageRequest.newBuilder().addMessages(GrpcProducer.message(TOPIC, id, _ -> {}));
            client.call(
                    request.build(),
                    answer -> sends.add(id, answer.is(Code.OK) ? SendOutcome.OK : SendOutcome.UNKNOWN));
        }
    }

    void finish() {
        demands.await("the burst ends", TIMEOUT_NANOS, () -> sends.count() >= count);
        if (sends.acknowledgedCount() > RING_COUNT) cluster.situations().met(Situation.BURST_ACKNOWLEDGED);
    }

    /// Checks the burst against the log of a stopped member. See `SimulatedLoad` for `starts`.
    void check(Guarantee guarantee, Map<String, Long> starts, Consumer<Violation> violated) {
        if (count == 0) return;
        var stored = LogDump.of(cluster.members().getFirst(), TOPIC, starts::get);
        sends.check(stored, starts, guarantee, what -> violated.accept(new Violation("a burst is stored once", what)));
    }
}
