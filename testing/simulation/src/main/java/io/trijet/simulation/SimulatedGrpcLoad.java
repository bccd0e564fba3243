// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Message;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.simulation.checker.GroupLedger;
import io.trijet.simulation.checker.GroupLedger.Delivery;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.ReplicaContents;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.SimulatedArchive;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The version 5 applications of a run with `Fault.VERSION_5`: two producers, and two consumers each in a push group, a
/// simple group under a quota, and an ordered group. One consumer may be killed and replaced. If the run has
/// users, unauthorized clients also make calls.
///
/// Each group must consume each acknowledged message of its topic, or find it among its dead letters after its consumer
/// has given up on it. An ordered group must receive it in order.
final class SimulatedGrpcLoad {
    static final String TOPIC = "v5-tasks";

    private static final String ORDERED_TOPIC = "v5-ledger";
    private static final List<NodeId> MACHINES = List.of(new NodeId("g0"), new NodeId("g1"));
    private static final long TIMEOUT_NANOS = 120 * RunPlan.SECOND;
    private static final long CONSUMED_NANOS = 165 * RunPlan.SECOND;

    private static final List<GrpcConsumer.Source> SOURCES = List.of(
            new GrpcConsumer.Source("v5-push", TOPIC, true),
            new GrpcConsumer.Source("v5-simple", TOPIC, false),
            new GrpcConsumer.Source("v5-ordered", ORDERED_TOPIC, true));

    private final SimulatedCluster cluster;
    private final LivenessChecks demands;
    private final Consumer<String> violated;
    private final Map<GrpcConsumer.Source, GroupLedger> ledgers = new LinkedHashMap<>();
    private final List<GrpcClient> clients = new ArrayList<>();
    private final List<GrpcWorker> workers = new ArrayList<>();
    private final boolean isPlanned;
    private Optional<GrpcPayments> payments = Optional.empty();
    private int sent;
    private boolean isSending;
    private boolean isFinishing;

    SimulatedGrpcLoad(SimulatedCluster cluster, LivenessChecks demands, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.demands = demands;
        this.violated = what -> violated.accept(new Violation("version 5 clients", what));
        isPlanned = cluster.plan().faults().contains(Fault.VERSION_5);
        for (var source : SOURCES)
            ledgers.put(source, new GroupLedger(source.group(), isOrdered(source), this.violated));
    }

    private static boolean isOrdered(GrpcConsumer.Source source) {
        return source.topic().equals(ORDERED_TOPIC);
    }

    /// Returns the client machines whose links may be cut.
    List<NodeId> machines() {
        return isPlanned ? MACHINES : List.of();
    }

    /// Starts the applications. Call before the faults, because a group that starts after retention has deleted
    /// messages would also skip others.
    void start() {
        if (!isPlanned) return;
        create();
        for (var machine : MACHINES) {
            for (var member : cluster.members()) {
                cluster.network()
                        .quality(
                                machine, member.id(), cluster.plan().intensity().clients());
                cluster.network()
                        .quality(
                                member.id(), machine, cluster.plan().intensity().clients());
            }
            for (var source : SOURCES) startWorker(machine, source, source.group());
        }
        demands.await(
                "version 5 consumers start",
                TIMEOUT_NANOS,
                () -> workers.stream().allMatch(worker -> worker.consumer.hasStarted()));
        replaceOneWorker();
        send(new GrpcProducer(client(MACHINES.getFirst(), "producer")));
        payments = Optional.of(new GrpcPayments(client(MACHINES.getLast(), "payer"), id -> owe(TOPIC, id)));
        payments.get().start(hasWrongClocks());
        if (SimulatedUsers.areEnabled(cluster.plan()))
            clients.addAll(UnauthorizedGrpcClients.start(cluster, MACHINES.getLast(), violated));
    }

    private void startWorker(NodeId machine, GrpcConsumer.Source source, String name) {
        var ledger = Objects.requireNonNull(ledgers.get(source));
        workers.add(new GrpcWorker(client(machine, name), source, ledger, this::inspect, violated));
        workers.getLast().consumer.start();
    }

    /// Schedules, in half of the runs, the kill and replacement of one consumer during the faults.
    private void replaceOneWorker() {
        var chance = cluster.world().random("killed consumer");
        if (chance.nextBoolean()) return;
        int index = chance.nextInt(SOURCES.size());
        cluster.world().after(chance.nextLong(cluster.plan().faultNanos() + 1), () -> {
            workers.get(index).kill();
            startWorker(MACHINES.getFirst(), SOURCES.get(index), "restarted");
        });
    }

    private void create() {
        var plan = cluster.plan();
        var client = new SimulatedClient(cluster, new NodeId("version 5 setup"));
        var groups = SOURCES.stream()
                .map(source -> GroupConfig.named(source.group())
                        .with(JsonObject.builder()
                                .put("consumeMessageOrderly", isOrdered(source))
                                .build()));
        var setup = new TopicSetup(
                client, List.of(TOPIC, ORDERED_TOPIC), plan.keeping().topicAttributes(), plan.queues(), groups);
        var ofDeadLetters = new TopicSetup(
                client,
                SOURCES.stream()
                        .map(source -> Names.deadLetterTopic(source.group()))
                        .toList(),
                plan.keeping().topicAttributes(),
                1,
                Stream.empty());
        var quota = new SettingsChange(new TreeMap<>(Map.of(QuotaKind.MESSAGES_OUT.key(), "3")), List.of());
        for (var machine : MACHINES)
            setup.add(new SimulatedClient.RequestSpec(
                    RequestCode.CHANGE_SETTINGS,
                    Fields.of("scope", "client:v5-simple@" + machine),
                    quota.encode(),
                    GrpcClient.TIMEOUT_NANOS));
        if (cluster.world().random("quota of a group").nextInt(4) == 0)
            setup.add(new SimulatedClient.RequestSpec(
                    RequestCode.CHANGE_SETTINGS,
                    Fields.of("scope", "group:v5-simple"),
                    new SettingsChange(new TreeMap<>(Map.of(QuotaKind.MESSAGES_OUT.key(), "5")), List.of()).encode(),
                    GrpcClient.TIMEOUT_NANOS));
        if (SimulatedUsers.areEnabled(plan)) SimulatedUsers.creation().forEach(setup::add);
        setup.start();
        ofDeadLetters.start();
        demands.await(
                "what version 5 clients need is created",
                TIMEOUT_NANOS,
                () -> setup.isDone() && ofDeadLetters.isDone());
    }

    private GrpcClient client(NodeId machine, String name) {
        clients.add(new GrpcClient(cluster, machine, name + "@" + machine, SimulatedUsers.worker(cluster.plan())));
        return clients.getLast();
    }

    /// Keeps sending calls of one to three messages until the load finishes.
    private void send(GrpcProducer producer) {
        isSending = !isFinishing;
        if (isFinishing) return;
        var chance = producer.client().chance;
        var topic = chance.nextBoolean() ? TOPIC : ORDERED_TOPIC;
        var key = "key-" + chance.nextInt(4);
        var messages = Stream.generate(() -> GrpcProducer.message(topic, "v5-" + sent++, system -> {
                    if (topic.equals(ORDERED_TOPIC)) system.setMessageGroup(key);
                }))
                .limit(1 + chance.nextInt(3))
                .toList();
        producer.send(messages, () -> {
            messages.forEach(message -> owe(topic, message.getSystemProperties().getMessageId()));
            producer.client().after(chance.nextLong(400 * RunPlan.MILLI), () -> send(producer));
        });
    }

    private void owe(String topic, String id) {
        ledgers.forEach((source, ledger) -> {
            if (source.topic().equals(topic)) ledger.sent(id);
        });
    }

    static Delivery delivery(Message message) {
        var system = message.getSystemProperties();
        var broker = ReceiptHandle.read(system.getReceiptHandle()).orElseThrow().broker();
        return new Delivery(
                system.getMessageId(),
                new QueueId(broker, message.getTopic().getName(), system.getQueueId()),
                system.getQueueOffset());
    }

    private void inspect(Message message) {
        var id = message.getSystemProperties().getMessageId();
        var sentBody =
                GrpcProducer.message(message.getTopic().getName(), id, _ -> {}).getBody();
        if (!message.getBody().equals(sentBody)) violated.accept(id + " has a different body than was sent");
        if (payments.filter(payer -> payer.isWithheld(id)).isPresent())
            violated.accept(id + " was delivered although it was recalled or not committed");
    }

    private boolean hasWrongClocks() {
        var faults = cluster.plan().faults();
        return faults.contains(Fault.CLOCK_JUMP) || faults.contains(Fault.WRONG_CLOCK);
    }

    /// Stops the transactional producer after the faults are repaired. A new instance responds to the remaining
    /// checks, because the first may have no stream for minutes.
    void endTransactions() {
        payments.ifPresent(payer -> {
            payer.stop();
            payer.answerChecksAt(client(MACHINES.getFirst(), "payer"));
            demands.await("version 5 transactions finish", TIMEOUT_NANOS, payer::hasStopped);
        });
    }

    /// Stops the load after the faults are repaired, and checks the deliveries. Runs with wrong clocks skip the
    /// check, because redelivery times are unknown.
    void finish() {
        if (!isPlanned) return;
        isFinishing = true;
        workers.forEach(GrpcWorker::finish);
        cluster.archive().ifPresent(SimulatedArchive::heal);

        demands.await(
                "the version 5 producer finishes",
                TIMEOUT_NANOS,
                MemoryPressure.orQueueRejected(cluster, () -> !isSending));
        if (!hasWrongClocks()) {
            new GrpcDrill(cluster, demands, violated).run();
            awaitLedgers();
            ledgers.values().forEach(GroupLedger::checkDone);
        }
        clients.forEach(GrpcClient::kill);
    }

    /// Waits until every message is acknowledged or, if its consumer gave up on it, found in the dead-letter queue.
    private void awaitLedgers() {
        var world = cluster.world();
        long endNanos = world.nanos() + CONSUMED_NANOS;
        // With room for one append, most receives are rejected as busy, and their clients back off for a second.
        boolean isThrottled = cluster.plan().faults().contains(Fault.LOW_LIMITS);
        do {
            int owedBefore = owedCount();
            world.runFor(3 * RunPlan.SECOND);
            ledgers.forEach(this::readDeadLetters);
            if (isThrottled && owedCount() < owedBefore) endNanos = world.nanos() + CONSUMED_NANOS;
        } while (!ledgers.values().stream().allMatch(GroupLedger::isDone) && world.nanos() < endNanos);
    }

    private int owedCount() {
        return ledgers.values().stream().mapToInt(GroupLedger::owedCount).sum();
    }

    private void readDeadLetters(GrpcConsumer.Source source, GroupLedger ledger) {
        var reader = new SimulatedClient(cluster, new NodeId("dead letters of " + source.group()));
        for (var shard : cluster.shards()) {
            var queue = new QueueId(shard, Names.deadLetterTopic(source.group()), 0);
            var found = new ReplicaContents(shard);
            var outcome = new ArrayList<String>();
            demands.await(
                    "the dead letters have a leader",
                    TIMEOUT_NANOS,
                    () -> cluster.leader(shard).isPresent());
            new QueueReader(reader, cluster.leader(shard).orElseThrow(), queue, found, outcome::add).start();
            demands.await("the dead letters are read", TIMEOUT_NANOS, () -> !outcome.isEmpty());
            if (!outcome.getFirst().isEmpty()) violated.accept(outcome.getFirst());
            found.of(queue).forEach(letter -> ledger.deadLettered(letter.id()));
            cluster.situations()
                    .met(Situation.VERSION_5_DEAD_LETTERED, found.of(queue).size());
        }
    }
}
