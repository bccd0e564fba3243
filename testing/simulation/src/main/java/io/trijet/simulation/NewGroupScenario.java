// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.simulation.checker.LogGrowth;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.StartLedger;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.LinkQuality;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The scenario of `Fault.NEW_GROUPS`: on the cluster of an `EverydayScenario`, groups with every start policy
/// subscribe to topics at the same moment, have a `FirstRun`, and are restarted. A leader may change at that moment.
/// Each group must start where its policy says, and skip nothing. See decision 133.
final class NewGroupScenario {
    private static final List<FirstRun> RUNS = List.of(FirstRun.values());
    private static final long CONSUMED_WITHIN_NANOS = 60 * RunPlan.SECOND;

    private final ScenarioCluster stage;
    private final SimulatedCluster cluster;
    private final Consumer<Violation> violated;
    private final SimulatedBalancer balancer;
    private final RecordedProducer producer;
    private final List<NewGroup> groups = new ArrayList<>();
    private int queueCount = 2;
    /// When the retained messages begin, the time of `CONSUME_FROM_TIMESTAMP`, and when the groups subscribe.
    private long retainedNanos;

    private long timestampNanos;
    private long subscribedNanos;
    private String fault = "no fault";

    /// Forms the cluster.
    NewGroupScenario(ScenarioCluster stage, Consumer<Violation> violated) throws IOException {
        this.stage = stage;
        this.violated = violated;
        cluster = stage.cluster;
        stage.form();
        long delayNanos = 50_000L << stage.chance.nextInt(6);
        cluster.network().quality(LinkQuality.PERFECT.withDelay(delayNanos, delayNanos));
        balancer =
                stage.chance.nextInt(4) > 0 ? new SimulatedHaproxy(cluster) : new SimulatedKubernetesService(cluster);
        producer = new RecordedProducer(
                new RemotingInstance(cluster, balancer, "producer", RemotingLibrary.JAVA_5_5), cluster.situations());
    }

    void run() {
        new InvariantWatcher(cluster, new LogGrowth(), () -> false, violated).start();
        writeHistory();
        subscribe();
        if (stage.chance.nextBoolean()) addQueues();
        restart();
        judge();
        producer.exit();
        groups.forEach(NewGroup::kill);
        stage.finish();
    }

    // ---- the topics' past

    /// Leaves two messages in each queue, one on each side of the groups' timestamp.
    private void writeHistory() {
        configureTopics();
        sendToEachQueue(RUNS.stream().filter(run -> run != FirstRun.YOUNG_TOPIC).toList());
        delete(FirstRun.RECREATED_TOPIC.topic());
        configureTopics();
        var filler = new LogFiller(stage);
        filler.replaceAll();
        retainedNanos = stage.world.nanos();
        sendToEachQueue(RUNS);
        // The cluster forgets a deletion when the log's start moves for the second time.
        filler.advance(2);
        stage.pass(1_000);
        timestampNanos = stage.world.nanos();
        drawGroups(ClientRequests.wallMillis(stage.world));
        stage.pass(1_000);
        sendToEachQueue(RUNS);
    }

    private void configureTopics() {
        var topics = Stream.concat(RUNS.stream().map(FirstRun::topic), Stream.of(NewGroup.EARLIER_TOPIC));
        setUp(topics.toList(), Stream.empty());
    }

    private void setUp(List<String> topics, Stream<GroupConfig> configs) {
        var setup = new TopicSetup(new SimulatedClient(cluster, new NodeId("setup")), topics, "", queueCount, configs);
        setup.start();
        stage.await("topics and groups are created", setup::isDone);
    }

    private void delete(String topic) {
        var client = new BlockingClient(stage, "deleter");
        for (var shard : cluster.shards())
            client.succeed(shard, ClientRequests.of(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", topic));
    }

    private List<QueueId> queues(FirstRun run) {
        return ConsumerSettings.queues(cluster.shards(), run.topic(), queueCount);
    }

    private void sendToEachQueue(List<FirstRun> runs) {
        for (var run : runs) queues(run).forEach(producer::send);
        stage.await("sends are acknowledged", producer::isIdle);
    }

    // ---- the groups

    /// Draws for each run two groups with the default policy, and one with another.
    private void drawGroups(long fromMillis) {
        var plans = new LinkedHashSet<NewGroup.Plan>();
        for (var run : RUNS) {
            for (var clients : List.of(run.clientsAtRisk(), run.clients()))
                plans.add(new NewGroup.Plan(run, stage.any(clients), ConsumeFrom.CONSUME_FROM_LAST_OFFSET, 0));
            var from = stage.any(List.of(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET, ConsumeFrom.CONSUME_FROM_TIMESTAMP));
            var able = run.clients().stream().filter(client -> client.canStart(from, run));
            plans.add(new NewGroup.Plan(run, stage.any(able.toList()), from, fromMillis));
        }
        for (var plan : plans) groups.add(new NewGroup(stage, balancer, plan, violated));
        // Remoting consumers create their groups themselves.
        var named = plans.stream().filter(plan -> !plan.client().pulls() || stage.chance.nextBoolean());
        setUp(List.of(), named.map(plan -> GroupConfig.named(plan.group())));
    }

    private void subscribe() {
        for (var group : groups) group.startPredecessor(queueCount);
        stage.await("consumers start", () -> groups.stream().allMatch(NewGroup::isConsuming));
        for (var run : RUNS) if (run.isBusy()) queues(run).forEach(producer::sendRepeatedly);
        producer.sendRepeatedly(stage.any(queues(FirstRun.IDLE_QUEUES)));
        subscribedNanos = stage.world.nanos();
        for (var group : groups) group.startFirst(queueCount);
        var faults = Stream.of(Fault.KILL, Fault.PROMOTE).filter(stage::has).toList();
        if (!faults.isEmpty() && stage.chance.nextInt(4) > 0) changeLeader(stage.any(faults));
        stage.pass(stage.chance.nextLong(2_000, 4_000));
    }

    /// Kills a leader or transfers its leadership, shortly before or right after one group's first response.
    private void changeLeader(Fault kind) {
        for (var group : groups) group.checks.hasFault(true);
        var shard = stage.chance.nextBoolean() ? cluster.shards().getFirst() : stage.any(cluster.shards());
        var leader = stage.leader(shard);
        var group = stage.any(groups);
        // Version 5.5 first rebalances a second after its start.
        long latestMillis =
                stage.any(List.of(0L, 1_000L, 2_000L)) + stage.chance.nextLong(1L << stage.chance.nextInt(7));
        stage.world.runUntil(
                () -> group.checks.start.hasResponse(group.plan.run().topic()), latestMillis * RunPlan.MILLI);
        fault = kind + " of " + leader.id() + ", the leader of " + shard + ", at " + stage.world.nanos() / RunPlan.MILLI
                + " ms";
        cluster.situations().met(Situation.LEADER_CHANGED_AT_GROUP_START);
        if (kind == Fault.KILL) killAndRestart(leader);
        else transfer(leader, shard);
        stage.awaitHealthy();
    }

    private void killAndRestart(SimulatedMember leader) {
        leader.machine().kill();
        stage.pass(stage.chance.nextLong(500, 6_000));
        leader.start();
    }

    private void transfer(SimulatedMember leader, String shard) {
        var next = stage.any(
                cluster.members().stream().filter(other -> other != leader).toList());
        leader.broker().orElseThrow().transfer(shard, next.id(), _ -> {});
    }

    /// Adds a queue to each topic on each shard. No running remoting consumer learns of it.
    private void addQueues() {
        queueCount++;
        configureTopics();
    }

    /// Sends to every queue while the groups are down, and again once they run.
    private void restart() {
        stage.await("consumers stop", () -> groups.stream().allMatch(NewGroup::hasEndedFirstRun));
        producer.stopRepeating();
        sendToEachQueue(RUNS);
        for (var group : groups) group.restart(queueCount);
        stage.await("consumers start again", () -> groups.stream().allMatch(NewGroup::isConsuming));
        sendToEachQueue(RUNS);
        cluster.situations().met(Situation.NEW_GROUPS_RESTARTED);
    }

    /// Reports the first violation of each kind of run.
    private void judge() {
        for (long nanos = 0; nanos < CONSUMED_WITHIN_NANOS; nanos += RunPlan.SECOND) {
            stage.world.runFor(RunPlan.SECOND);
            if (groups.stream().allMatch(group -> skipped(group).isEmpty())) break;
        }
        for (var run : RUNS)
            groups.stream()
                    .filter(group -> group.plan.run() == run)
                    .flatMap(group -> skipped(group).or(() -> unwanted(group)).stream())
                    .findFirst()
                    .ifPresent(
                            found -> violated.accept(new Violation(found.check(), found.what() + " (" + fault + ")")));
    }

    private Optional<Violation> skipped(NewGroup group) {
        return group.checks.start.skipped(retained(group), expectedStart(group));
    }

    private Optional<Violation> unwanted(NewGroup group) {
        return group.checks.start.unwanted(retained(group), expectedStart(group));
    }

    private List<StartLedger.Sent> retained(NewGroup group) {
        return producer.acknowledged(group.plan.run().topic(), retainedNanos);
    }

    private StartLedger.Start expectedStart(NewGroup group) {
        return group.expectedStart(timestampNanos, subscribedNanos);
    }
}
