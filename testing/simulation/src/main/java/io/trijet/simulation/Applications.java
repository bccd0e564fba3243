// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.simulation.checker.DeliveryLedger.Excuse;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The applications of an `ApplicationScenario` and the cluster that currently serves them, with the steps that its
/// episodes share. Every subscriber consumes both topics.
final class Applications {
    /// A topic with a longer retention than the log.
    static final String KEPT_TOPIC = "orders";
    /// A topic with the log's retention.
    static final String LOG_TOPIC = "events";

    static final List<String> TOPICS = List.of(KEPT_TOPIC, LOG_TOPIC);

    private static final int MAX_ATTEMPTS = 60;

    final RandomGenerator chance;
    final List<Subscriber> subscribers;
    final Publisher publisher;

    private final boolean arePinned;
    private ScenarioCluster stage;
    private BlockingClient operator;
    /// The number in the next process name. It starts at 10 because names of equal length get distinct addresses.
    private int processNumber = 10;

    Applications(ScenarioCluster stage, Consumer<Violation> violated) {
        this.stage = stage;
        chance = stage.world.random("applications");
        arePinned = chance.nextInt(3) == 0;
        operator = new BlockingClient(stage, "operator");
        subscribers = Stream.concat(Stream.of(Subscriber.Kind.values()), Stream.of(Subscriber.Kind.BROADCASTING))
                .map(kind -> new Subscriber(kind, violated))
                .toList();
        publisher = new Publisher(subscribers.stream().map(each -> each.ledger).toList(), stage.cluster.situations());
    }

    ScenarioCluster stage() {
        return stage;
    }

    BlockingClient operator() {
        return operator;
    }

    void start() {
        TOPICS.forEach(this::create);
        for (var kind : Subscriber.Kind.values()) configure(kind.config());
        publisher.start(newProcess());
        resumeAll();
        if (arePinned) stage.cluster.situations().met(Situation.APPLICATIONS_PINNED);
    }

    void create(String topic) {
        stage.create(topic, topic.equals(KEPT_TOPIC) ? ClientRequests.KEPT : "");
    }

    void configure(GroupConfig group) {
        var body = Json.writeBytes(group.toJson());
        onAllShards(ClientRequests.of(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.NONE, body));
        // Wait for the other nodes to apply the change.
        stage.pass(300);
    }

    void onAllShards(SimulatedClient.RequestSpec request) {
        for (var shard : stage.cluster.shards()) operator.succeed(shard, request);
    }

    ClientProcess newProcess() {
        return newProcess(arePinned);
    }

    ClientProcess newProcess(boolean isPinned) {
        int node = chance.nextInt(stage.cluster.members().size());
        return new ClientProcess(
                stage.cluster, "app" + processNumber++, isPinned ? OptionalInt.of(node) : OptionalInt.empty());
    }

    /// Resumes every subscriber, starting a new process for each one that has none.
    void resumeAll() {
        subscribers.forEach(this::resume);
    }

    void resume(Subscriber subscriber) {
        subscriber.setStalled(false);
        if (subscriber.process().isEmpty()) subscriber.start(newProcess(), stage.cluster.shards());
    }

    /// Switches the running applications to a restored cluster at the same addresses.
    void moveTo(ScenarioCluster restored) {
        stage = restored;
        operator = new BlockingClient(stage, "operator");
        publisher.process().moveTo(stage.cluster);
        consumerProcesses().forEach(process -> process.moveTo(stage.cluster));
    }

    List<ClientProcess> consumerProcesses() {
        return subscribers.stream().flatMap(each -> each.process().stream()).toList();
    }

    Subscriber subscriber(Subscriber.Kind kind) {
        return subscribers.stream()
                .filter(each -> each.kind == kind)
                .findFirst()
                .orElseThrow();
    }

    /// Returns the subscribers whose progress the cluster stores, which excludes broadcasting ones.
    List<Subscriber> clustered() {
        return subscribers.stream()
                .filter(each -> each.kind != Subscriber.Kind.BROADCASTING)
                .toList();
    }

    QueueId anyQueue(String topic) {
        return new QueueId(stage.any(stage.cluster.shards()), topic, 0);
    }

    void drop(List<Publisher.Published> messages, Excuse excuse) {
        for (var subscriber : subscribers) subscriber.ledger.drop(Publisher.ids(messages), excuse);
    }

    /// Sends plain messages to random queues of the topic.
    List<Publisher.Published> send(String topic, String prefix, int count) {
        return publish(count, then -> publisher.send(anyQueue(topic), prefix, 8, MessageProperties.NONE, then));
    }

    List<Publisher.Published> send(QueueId queue, String prefix, int count) {
        return publish(count, then -> publisher.send(queue, prefix, 8, MessageProperties.NONE, then));
    }

    /// Sends up to `maxCount` messages of all kinds to both topics.
    List<Publisher.Published> sendMixed(String prefix, int maxCount) {
        return publish(1 + chance.nextInt(maxCount), then -> {
            var queue = anyQueue(stage.any(TOPICS));
            switch (chance.nextInt(12)) {
                case 0 -> publisher.transact(queue, chance.nextInt(3) > 0, then);
                case 1 ->
                    publisher.send(queue, "delayed-" + prefix, 8, Publisher.delayedBy(chance.nextLong(1, 4_000)), then);
                case 2 -> publisher.send(queue, Subscriber.FLAKY + "-" + prefix, 8, MessageProperties.NONE, then);
                default -> publisher.send(queue, prefix, 8, MessageProperties.NONE, then);
            }
        });
    }

    /// Repeats the send until it was acknowledged `count` times.
    List<Publisher.Published> publish(int count, Consumer<Consumer<Boolean>> send) {
        int before = publisher.acknowledgedCount();
        for (int number = 0; number < count; number++)
            for (int attempt = 1; !stage.result(send); attempt++) {
                stage.require("a send is acknowledged", attempt < MAX_ATTEMPTS, attempt + " failures");
                stage.pass(500);
            }
        return publisher.since(before);
    }

    /// Crashes a leader, which restarts within seconds.
    void crashLeader() {
        var leader = stage.leader(stage.any(stage.cluster.shards()));
        if (stage.has(Fault.POWER_CUT) && chance.nextInt(4) == 0)
            leader.machine().cutPower();
        else leader.machine().kill();
        stage.cluster.restartAfter(leader, chance.nextLong(3 * RunPlan.SECOND));
    }

    void maybeChangeLeader() {
        if (!stage.has(Fault.KILL) || chance.nextInt(3) > 0) return;
        crashLeader();
        stage.awaitHealthy();
    }
}
