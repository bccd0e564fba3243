// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.AddedShard.Stage;
import io.trijet.world.World;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// An operator who adds the cluster's last shard during the other faults, and restarts the nodes whose disk failed to
/// open it.
final class SimulatedShardAddition {
    private static final long MAX_PAUSE_NANOS = 3 * RunPlan.SECOND;
    private static final long RETRY_NANOS = RunPlan.SECOND;
    private static final long DOWN_NANOS = 50 * RunPlan.MILLI;

    private final SimulatedCluster cluster;
    private final World world;
    private final RandomGenerator chance;
    private final String shard;
    private boolean isFinishing;

    SimulatedShardAddition(SimulatedCluster cluster) {
        this.cluster = cluster;
        world = cluster.world();
        chance = world.random("added shard");
        shard = cluster.shards().getLast();
    }

    private boolean isOn() {
        return cluster.plan().faults().contains(Fault.ADD_SHARD);
    }

    void start() {
        if (isOn()) world.after(chance.nextLong(cluster.plan().faultNanos()), this::step);
    }

    /// Called when the faults are over. Retries until the shard has been added.
    void finish() {
        if (!isOn() || isFinishing) return;
        isFinishing = true;
        step();
    }

    private void step() {
        if (isDone()) return;
        var members = cluster.members();
        var asked = members.get(chance.nextInt(members.size())).broker();
        asked.ifPresent(broker -> {
            if (isKnownTo(broker)) lacking().ifPresent(this::restart);
            else add(broker);
        });
        world.after(isFinishing ? RETRY_NANOS : chance.nextLong(MAX_PAUSE_NANOS), this::step);
    }

    private boolean isKnownTo(BrokerNode broker) {
        return broker.nodeList().added().stream().anyMatch(added -> added.name().equals(shard));
    }

    private void add(BrokerNode broker) {
        var known = broker.nodeList();
        var next = (known.isAsFormed() ? cluster.formedNodes() : known).withShard(shard);
        broker.proposeNodes(next, outcome -> {
            if (outcome.value().isPresent()) cluster.situations().met(Situation.SHARD_ADDED);
        });
    }

    /// Returns a node that reports that it cannot open the shard. After the faults, returns none while another node
    /// is down, so that nodes restart one at a time.
    private Optional<SimulatedMember> lacking() {
        List<SimulatedMember> serving =
                cluster.members().stream().filter(SimulatedMember::isServing).toList();
        long there =
                cluster.members().stream().filter(member -> !member.isAbsent()).count();
        if (isFinishing && serving.size() < there) return Optional.empty();
        return serving.stream()
                .filter(member -> !member.isLeaving())
                .filter(member -> member.broker()
                        .filter(broker -> broker.newShards().warning().isPresent())
                        .isPresent())
                .findFirst();
    }

    private void restart(SimulatedMember member) {
        member.machine().kill();
        cluster.restartAfter(member, DOWN_NANOS);
    }

    /// Returns true once every node has the new shard and clients may use it, or if the plan adds none.
    boolean isDone() {
        return !isOn()
                || (cluster.leader(shard).isPresent()
                        && cluster.members().stream()
                                .filter(member -> !member.isAbsent())
                                .allMatch(this::serves));
    }

    private boolean serves(SimulatedMember member) {
        return member.broker()
                .filter(broker -> isKnownTo(broker)
                        && broker.config().shards().contains(shard)
                        && !broker.nodeList().shards(Stage.COMING).contains(shard))
                .isPresent();
    }
}
