// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.replication.TransferOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Carries out each `EverydayEvent`, from its beginning until everything runs again, and keeps a record of the steps.
/// Called from outside the world's events.
final class EverydayActions {
    /// How long `trijet node drain` gives clients to leave.
    private static final Duration LINGER = Duration.ofSeconds(35);

    /// The time that a hurried operator gives them, as in `trijet chaos --day`.
    private static final Duration SHORT_LINGER = Duration.ofSeconds(5);

    /// The longest time between the end of a drain and SIGTERM. A load balancer takes the node out meanwhile.
    private static final long MAX_STOP_DELAY_NANOS = 2 * RunPlan.SECOND;

    /// A former leader sends a client away at its next heartbeat, but the preferred leader often returns before that.
    /// So leadership is transferred repeatedly.
    private static final int GO_AWAY_ROUNDS = 4;

    private static final long GO_AWAY_WAIT_NANOS = 12 * RunPlan.SECOND;

    private final ScenarioCluster stage;
    private final SimulatedCluster cluster;
    private final SimulatedBalancer balancer;
    private final EverydayProducer producer;
    private final List<EverydayGroup> groups;
    private final RandomGenerator stopDelays;
    private final List<String> done = new ArrayList<>();

    EverydayActions(
            ScenarioCluster stage, SimulatedBalancer balancer, EverydayProducer producer, List<EverydayGroup> groups) {
        this.stage = stage;
        this.balancer = balancer;
        this.producer = producer;
        this.groups = groups;
        cluster = stage.cluster;
        stopDelays = stage.world.random("stop delays");
    }

    void perform(EverydayEvent event) {
        var node = stage.any(cluster.members());
        switch (event) {
            case NODE_KILLED -> killAndRestart(node);
            case NODE_KILLED_WITH_RESPONSE -> killWithResponse();
            case NODE_HANGS -> hang(node);
            case LINK_CUT -> cutLink(node);
            case BALANCER_RESTARTED -> strike("restart HAProxy", ((SimulatedHaproxy) balancer)::restart);
            case DISK_REPLACED -> replaceDisk(node);
            case NODE_DRAINED -> drainAndRestart(node);
            case NODES_RESTARTED -> restartInTurn();
            case LEADER_TRANSFERRED ->
                transfer(stage.chance.nextBoolean() ? cluster.shards() : List.of(stage.any(cluster.shards())));
            case REPLICAS_MOVED -> moveReplicas();
            case CONSUMERS_DEPLOYED -> deployConsumers();
            case CONSUMERS_KILLED -> killConsumers();
            case CONSUMERS_KILLED_BEFORE_TRANSFERS -> killConsumersAndTransfer();
            case NODE_KILLED_AFTER_GO_AWAY -> killAfterGoAway(node);
        }
        cluster.situations().met(event.situation);
    }

    private void killAndRestart(SimulatedMember node) {
        strike("kill " + node.id(), node.machine()::kill);
        restartLater(node);
    }

    /// Kills the node of the next response with ordered messages, and has the other queues fill meanwhile.
    private void killWithResponse() {
        SimulatedMember victim = stage.result(then -> groups.forEach(group -> group.loseNextOrderedResponse(node -> {
            step("kill " + node.id() + " with a response", node.machine()::kill);
            then.accept(node);
        })));
        producer.sendToEachShard();
        restartLater(victim);
    }

    private void restartLater(SimulatedMember node) {
        pass(500, 8_000);
        step("start " + node.id(), node::start);
    }

    private void hang(SimulatedMember node) {
        strike("pause " + node.id(), node.machine()::pause);
        pass(1_000, 8_000);
        if (stage.chance.nextBoolean()) step("resume " + node.id(), node.machine()::resume);
        else killAndRestart(node);
    }

    private void cutLink(SimulatedMember node) {
        var other = anyBut(node);
        strike(
                "cut " + node.id() + " from " + other.id(),
                () -> cluster.network().cut(node.id(), other.id()));
        pass(2_000, 15_000);
        strike("repair the link", () -> cluster.network().heal(node.id(), other.id()));
    }

    private void replaceDisk(SimulatedMember node) {
        strike("kill " + node.id() + " and replace its disk", node.machine()::kill);
        node.wipe();
        restartLater(node);
    }

    private void drainAndRestart(SimulatedMember node) {
        startDrain(node, LINGER);
        stage.await("a drain ends", () -> !node.isLeaving());
        restartLater(node);
    }

    private void restartInTurn() {
        for (var node : cluster.members()) {
            startDrain(node, SHORT_LINGER);
            stage.await("a drain ends", () -> !node.isLeaving());
            pass(500, 2_000);
            step("start " + node.id(), node::start);
            stage.awaitHealthy();
            pass(1_000, 4_000);
        }
    }

    private void startDrain(SimulatedMember node, Duration linger) {
        var listener = new GracefulStop.Listener() {
            @Override
            public void rejected() {
                stage.reporter("a healthy cluster lets a node drain").accept(node.id() + " was rejected");
            }

            @Override
            public void steppedDown() {
                note(node.id() + " has stepped down");
                beforeBalancerCloses(producer::sendToEachShard);
            }

            @Override
            public long stopDelayNanos() {
                return stopDelays.nextBoolean() ? 0 : stopDelays.nextLong(MAX_STOP_DELAY_NANOS);
            }

            @Override
            public void left(boolean isDone) {
                note(node.id() + " has stopped");
                beforeBalancerCloses(() -> {});
            }
        };
        strike("drain " + node.id(), () -> node.leave(linger, listener));
    }

    private void beforeBalancerCloses(Runnable task) {
        if (balancer instanceof SimulatedHaproxy haproxy) haproxy.beforeClosing(task);
    }

    /// Transfers the leadership of the shards, each by the same distance in the list of nodes. If these are all
    /// shards, they stay spread evenly, and the cluster does not move them back at once.
    private void transfer(List<String> shards) {
        var members = cluster.members();
        int distance = stage.chance.nextInt(1, members.size());
        var outcomes = new ArrayList<TransferOutcome>();
        var leaders = shards.stream().map(stage::leader).toList();
        strike("transfer " + shards, () -> {
            for (int i = 0; i < shards.size(); i++) {
                var next = members.get((members.indexOf(leaders.get(i)) + distance) % members.size());
                leaders.get(i).broker().orElseThrow().transfer(shards.get(i), next.id(), outcomes::add);
            }
        });
        stage.await("a transfer ends", () -> outcomes.size() == shards.size());
    }

    /// Moves the leaders first, which leaves some consumers connected to followers.
    private void moveReplicas() {
        transfer(cluster.shards());
        for (int factor : List.of(3, 0)) {
            pass(1_000, 5_000);
            strike("set the replication factor to " + factor, () -> new ReplicationFactorChange(stage).apply(factor));
        }
    }

    /// Replaces one process of each group. Its successor starts before or after it stops.
    private void deployConsumers() {
        long overlapMillis = stage.chance.nextInt(4) > 0 ? stage.chance.nextLong(4_000, 10_000) : 0;
        var old = groups.stream().map(group -> stage.any(group.running())).toList();
        strike("stop consumers in " + overlapMillis + " ms", () -> old.forEach(each -> each.stopAfter(overlapMillis)));
        if (overlapMillis == 0) pass(4_000, 10_000);
        startConsumers();
        stage.await("consumers shut down", () -> old.stream().allMatch(ConsumerProcess::hasExited));
    }

    private void killConsumers() {
        strike(
                "kill consumers",
                () -> groups.forEach(group -> stage.any(group.running()).kill()));
        pass(500, 8_000);
        startConsumers();
    }

    private void startConsumers() {
        step("start consumers", () -> groups.forEach(EverydayGroup::startProcess));
    }

    private void killConsumersAndTransfer() {
        killConsumers();
        for (int round = 0; round < 2; round++) {
            pass(5_000, 15_000);
            transfer(cluster.shards());
        }
    }

    private void killAfterGoAway(SimulatedMember node) {
        var senders = new ArrayList<SimulatedMember>();
        groups.forEach(group -> group.whenSentAway(senders::add));
        boolean drains = stage.has(Fault.LEAVE) && stage.chance.nextInt(3) == 0;
        if (drains) startDrain(node, LINGER);
        for (int round = 0; round < GO_AWAY_ROUNDS && senders.isEmpty(); round++) {
            if (!drains) transfer(cluster.shards());
            stage.world.runUntil(() -> !senders.isEmpty(), GO_AWAY_WAIT_NANOS);
        }
        if (!senders.isEmpty()) cluster.situations().met(Situation.KILLED_AFTER_GO_AWAY);
        var victim = senders.isEmpty() ? node : senders.getFirst();
        pass(1, 300);
        step("kill " + victim.id() + (senders.isEmpty() ? "" : " after its GO_AWAY"), victim.machine()::kill);
        restartLater(victim);
    }

    private SimulatedMember anyBut(SimulatedMember node) {
        return stage.any(
                cluster.members().stream().filter(other -> other != node).toList());
    }

    private void pass(long minMillis, long maxMillis) {
        stage.pass(stage.chance.nextLong(minMillis, maxMillis));
    }

    /// Takes the step while messages are on their way to consumers, which light traffic alone would rarely arrange.
    private void strike(String what, Runnable action) {
        producer.sendToEachShard();
        stage.world.runFor(stage.chance.nextLong(RunPlan.MILLI << stage.chance.nextInt(1, 4)));
        step(what, action);
    }

    private void step(String what, Runnable action) {
        note(what);
        action.run();
    }

    private void note(String what) {
        done.add(stage.world.nanos() / RunPlan.MILLI + " ms: " + what);
    }

    @Override
    public String toString() {
        return String.join("; ", done);
    }
}
