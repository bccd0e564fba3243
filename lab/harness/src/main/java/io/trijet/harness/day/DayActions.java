// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.harness.application.ApplicationFleet;
import io.trijet.harness.application.ApplicationProcess;
import io.trijet.harness.application.RoleResources;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.OperatorCommands;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.fault.FaultKind;
import io.trijet.harness.fault.Injection;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.promise.RunTimeline;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.trial.Trial;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// Carries out the events of a day. The seed chooses the nodes and processes. Single-threaded.
final class DayActions {
    private static final Duration QUIET = Duration.ofSeconds(5);
    private static final Duration CONSUMED_WITHIN = Duration.ofSeconds(60);
    private static final Duration TOOL_TIMEOUT = Duration.ofSeconds(30);
    private static final String NEW_BROKER_NAME = "broker-d";
    /// Producers get a new broker name after a minute, and find it at their next route poll.
    private static final Duration USED_WITHIN = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Trial trial;
    private final DayCluster cluster;
    private final ApplicationFleet fleet;
    private final NewGroups newGroups;
    private final Optional<DayUpgrade> upgrade;
    private final Random random;
    private final OperatorCommands operator;
    private int newTopicCount;
    private int deletedTopicCount;
    private int queueCount = DayWorkload.QUEUES;

    DayActions(
            Trial trial,
            DayCluster cluster,
            ApplicationFleet fleet,
            NewGroups newGroups,
            Optional<DayUpgrade> upgrade,
            Random random) {
        this.trial = trial;
        this.cluster = cluster;
        this.fleet = fleet;
        this.newGroups = newGroups;
        this.upgrade = upgrade;
        this.random = random;
        operator = cluster.operator();
    }

    void play(DayEvent event) throws Failure, IOException, InterruptedException {
        switch (event) {
            case UPGRADE -> upgrade.orElseThrow().replaceNodes();
            case FINISH_UPGRADE -> upgrade.orElseThrow().finish();
            case QUIET -> trial.hold(QUIET);
            case KILL -> inject(FaultKind.KILL, 5);
            case HANG -> inject(FaultKind.PAUSE, 8);
            case CUT_LINK -> inject(FaultKind.PART, 8);
            case REPLACE_DISK -> inject(FaultKind.WIPE, 1);
            case DEPLOY -> deploy();
            case CRASH -> crash();
            case DRAIN -> cluster.restart(anyLeader());
            case TRANSFER -> transfer();
            case CHECK_HEALTH -> checkHealth();
            case QUOTA -> quota();
            case NEW_TOPIC -> newTopic();
            case NEW_GROUP -> newGroups.startAndRestart();
            case ADD_TOPIC -> newGroups.addTopic();
            case CHANGE_QUEUES -> changeQueues();
            case DELETE_TOPIC -> deleteTopic();
            case MOVE_NODE -> moveNode();
            case ADD_NODE -> cluster.addNode();
            case ADD_BROKER_NAME -> addBrokerName();
            case CHANGE_REPLICAS -> changeReplicas();
            case REPLACE_NODE -> cluster.replaceNode(anyLeader());
            case REMOVE_NODE -> cluster.removeNode(anyLeader());
            case CLOSE_BROKER_NAME -> closeBrokerName();
        }
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private NodePlan leaderOf(String brokerName) throws ClusterException, InterruptedException {
        return trial.cluster()
                .leaders()
                .of(brokerName)
                .orElseThrow(() -> new ClusterException(brokerName + " has no leader", ""))
                .node();
    }

    private NodePlan anyLeader() throws ClusterException, InterruptedException {
        var node = leaderOf(anyOf(trial.plan().brokerNames()));
        trial.log().note("  on " + node.name());
        return node;
    }

    // ---- Faults and applications

    /// Injects a fault into the leader of a broker name, and heals it after the given time.
    private void inject(FaultKind kind, int seconds) throws ClusterException, IOException, InterruptedException {
        var injection = Injection.inject(trial.scene(), kind, List.of(anyLeader()));
        trial.hold(Duration.ofSeconds(seconds));
        if (!injection.hadEffect().holds()) throw new ClusterException("the fault " + kind + " had no effect", "");
        injection.heal().run();
    }

    /// Restarts the consumers' processes cleanly, one at a time.
    private void deploy() throws ClusterException, IOException, InterruptedException {
        for (var library : List.of(ClientLibrary.JAVA_4, ClientLibrary.JAVA_5))
            for (var process : fleet.consumers(library)) restart(process, false);
    }

    /// Kills one of the two processes of every consumer group.
    private void crash() throws ClusterException, IOException, InterruptedException {
        for (var library : List.of(ClientLibrary.JAVA_4, ClientLibrary.JAVA_5))
            restart(anyOf(fleet.consumers(library)), true);
    }

    private void restart(ApplicationProcess process, boolean isCrash)
            throws ClusterException, IOException, InterruptedException {
        trial.log().note("  of " + process.name());
        fleet.restart(process, isCrash);
    }

    // ---- docs/operations.md

    private void transfer() throws ClusterException, InterruptedException {
        var brokerName = anyOf(trial.plan().brokerNames());
        var to = anyOf(cluster.plan().others(leaderOf(brokerName)));
        operator.run("leader", "transfer", "--broker-name", brokerName, "--to", to.name());
    }

    /// Ignores what `doctor` finds, which depends on the machine.
    private void checkHealth() throws ClusterException, IOException, InterruptedException {
        operator.run("status");
        var file = anyOf(cluster.plan().nodes()).configFile().toString();
        var server = trial.cluster().processes().command();
        var _ = ShortProcess.run(server.line("doctor", "-c", file), TOOL_TIMEOUT);
        var bundle = trial.cluster().path().resolve("logs").resolve("bundle.zip");
        Files.deleteIfExists(bundle);
        ShortProcess.require(
                server.line("bundle", bundle.toString(), "-c", file).toArray(String[]::new));
    }

    /// Sets a quota that the applications stay below, and removes it.
    private void quota() throws ClusterException, InterruptedException {
        operator.run("quota", "set", "--topic", "*", "--in", "1000/s", "--out", "5000/s");
        trial.hold(Duration.ofSeconds(2));
        operator.run("quota", "remove", "--topic", "*");
    }

    private void newTopic() throws Failure, IOException, InterruptedException {
        var topic = "campaign-" + ++newTopicCount;
        var roles = DayWorkload.sideTopic(topic);
        new RoleResources(operator, cluster.plan()).create(roles, DayWorkload.QUEUES);
        fleet.timeline().add(new RunTimeline.NewQueues(topic, LedgerEntry.nowMicros()));
        fleet.start(roles);
    }

    /// Adds two queues to a topic, and then removes one of them.
    private void changeQueues() throws ClusterException, InterruptedException {
        operator.run("topic", "create", DayWorkload.CHANGING, "--queues", "" + (queueCount + 2), "--yes");
        fleet.timeline().add(new RunTimeline.NewQueues(DayWorkload.CHANGING, LedgerEntry.nowMicros()));
        trial.hold(Duration.ofSeconds(3));
        operator.run("topic", "create", DayWorkload.CHANGING, "--queues", "" + ++queueCount, "--yes");
    }

    /// Retires an application: stops its producers, lets its consumers finish, and deletes its topic and groups.
    private void deleteTopic() throws ClusterException, IOException, InterruptedException {
        var topic = DayWorkload.retiredTopic(++deletedTopicCount);
        fleet.stop(role -> role.topic().equals(topic) && role.kind().isProducer());
        trial.hold(Duration.ofSeconds(1));
        fleet.awaitConsumed(topic::equals, CONSUMED_WITHIN);
        fleet.stop(role -> role.topic().equals(topic));
        operator.run("topic", "delete", topic, "--yes");
        for (var role : DayWorkload.sideTopic(topic))
            if (!role.kind().isProducer()) operator.run("group", "delete", role.name(), "--with-offsets", "--yes");
    }

    /// Moves a node in a rolling restart: first another node, then the moved one, then the rest.
    private void moveNode() throws ClusterException, IOException, InterruptedException {
        var nodes = new ArrayList<>(cluster.plan().nodes());
        Collections.shuffle(nodes, random);
        cluster.changeAddress(nodes.get(1));
        for (var node : nodes) {
            trial.log().note("  restart of " + node.name());
            cluster.restartBriefly(node);
        }
    }

    // ---- docs/scaling.md

    private void changeReplicas() throws ClusterException, InterruptedException {
        operator.run("node", "copies", "all");
        operator.run("node", "copies", "3");
    }

    /// Adds a broker name, and waits until a remoting consumer has received a message from it.
    private void addBrokerName() throws ClusterException, InterruptedException {
        operator.run("broker", "add", NEW_BROKER_NAME);
        for (var topic :
                fleet.roles().stream().map(ClientRole::topic).distinct().toList())
            if (!topic.equals(DayWorkload.ORDERED))
                fleet.timeline().add(new RunTimeline.NewQueues(topic, LedgerEntry.nowMicros()));
        if (!Polling.until(USED_WITHIN, POLL, this::isNewBrokerNameUsed))
            throw new ClusterException("no remoting consumer has received a message from " + NEW_BROKER_NAME, "");
    }

    private boolean isNewBrokerNameUsed() throws ClusterException {
        return fleet.read().readers().stream()
                .filter(reader -> reader.role().library() != ClientLibrary.GRPC)
                .flatMap(reader -> reader.receivedIds().stream().flatMap(id -> reader.calls(id).stream()))
                .anyMatch(call -> call.queue().startsWith(NEW_BROKER_NAME));
    }

    private void closeBrokerName() throws ClusterException, InterruptedException {
        operator.run("broker", "close", NEW_BROKER_NAME, "--yes");
        trial.hold(Duration.ofSeconds(3));
        operator.run("broker", "open", NEW_BROKER_NAME, "--yes");
    }
}
