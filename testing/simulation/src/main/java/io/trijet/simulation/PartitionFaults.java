// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.world.SimulatedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/// The faults of a `PartitionScenario`. They last until the final repair, unless a later step reverts one.
final class PartitionFaults {
    private static final List<NodeId> CLIENT_MACHINES = List.of(
            SimulatedBalancer.MACHINE,
            BalancedRemotingLoad.PRODUCER,
            BalancedRemotingLoad.CONSUMER,
            BalancedGrpcLoad.PUSH_CONSUMER,
            BalancedGrpcLoad.SIMPLE_CONSUMER,
            BalancedGrpcLoad.FIFO_PRODUCER,
            BalancedGrpcLoad.UNORDERED_PRODUCER);

    /// The shortest time in which a machine boots and starts its node. HAProxy has closed the old connections by
    /// then.
    private static final long BOOT_NANOS = 2_500 * RunPlan.MILLI;

    private final ScenarioCluster stage;
    private final SimulatedCluster cluster;
    private final List<Runnable> steps = new ArrayList<>();
    private final List<String> done = new ArrayList<>();
    private long bootedNanos;

    /// Creates the faults. Nodes go silent towards clients only if `maySilence`, because it takes a load balancer
    /// that closes connections to free their clients.
    PartitionFaults(ScenarioCluster stage, boolean maySilence) {
        this.stage = stage;
        cluster = stage.cluster;
        steps.addAll(List.of(this::cutLinks, this::moveCuts));
        if (stage.has(Fault.KILL)) steps.addAll(List.of(this::kill, this::killTwo, this::restart, this::restart));
        if (!maySilence) return;
        steps.add(this::hideFromClients);
        if (stage.has(Fault.POWER_CUT)) steps.add(this::cutPower);
        if (stage.has(Fault.PAUSE)) steps.add(() -> stop("pause", SimulatedNode::pause));
    }

    void injectAny() {
        stage.any(steps).run();
    }

    void cutLinks() {
        note("cut " + new LinkCuts(cluster, stage.chance).cutAny());
    }

    private void moveCuts() {
        healLinks((_, _) -> true);
        cutLinks();
    }

    /// Repairs the links between the matching pairs of members.
    void healLinks(BiPredicate<NodeId, NodeId> matches) {
        note("repair links");
        for (var one : cluster.members())
            for (var other : cluster.members())
                if (one != other && matches.test(one.id(), other.id()))
                    cluster.network().heal(one.id(), other.id());
    }

    private void kill() {
        stop("kill", SimulatedNode::kill);
    }

    private void cutPower() {
        stop("cut the power of", SimulatedNode::cutPower);
        bootedNanos = stage.world.nanos() + BOOT_NANOS;
    }

    private void killTwo() {
        kill();
        if (cluster.members().size() >= 5) kill();
    }

    /// Stops a running node. Half of the time it chooses among the relays, if there are any.
    private void stop(String verb, Consumer<SimulatedNode> how) {
        var running =
                cluster.members().stream().filter(SimulatedMember::isServing).toList();
        if (running.isEmpty()) return;
        var relays = running.stream().filter(member -> isRelay(member, running)).toList();
        var victim = stage.any(relays.isEmpty() || stage.chance.nextBoolean() ? running : relays);
        if (relays.contains(victim)) cluster.situations().met(Situation.RELAY_LOST);
        note(verb + " " + victim.id());
        how.accept(victim.machine());
    }

    private static boolean isRelay(SimulatedMember member, List<SimulatedMember> running) {
        return running.stream()
                .flatMap(other -> other.broker().orElseThrow().parts().links().broken().stream())
                .anyMatch(link -> link.via().contains(member.id()));
    }

    /// Restarts a stopped node or, if all are running, any node.
    private void restart() {
        stage.pass(Math.max(0, bootedNanos - stage.world.nanos()) / RunPlan.MILLI);
        var stopped =
                cluster.members().stream().filter(member -> !member.isServing()).toList();
        var member = stage.any(stopped.isEmpty() ? cluster.members() : stopped);
        cluster.situations().met(Situation.RESTARTED_IN_PARTITION);
        note("restart " + member.id());
        member.machine().kill();
        member.start();
    }

    private void hideFromClients() {
        var node = stage.any(cluster.members()).id();
        note("cut the load balancer off " + node);
        for (var machine : CLIENT_MACHINES) cluster.network().cut(machine, node);
    }

    void repairAll() {
        note("repair all");
        cluster.network().healAll();
        for (var member : cluster.members()) {
            member.machine().resume();
            member.start();
        }
    }

    private void note(String step) {
        done.add(stage.world.nanos() / RunPlan.MILLI + " ms: " + step);
    }

    @Override
    public String toString() {
        return String.join("; ", done);
    }
}
