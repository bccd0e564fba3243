// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.NotifyClientTerminationRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.json.JsonObject;
import io.trijet.world.LinkQuality;
import io.trijet.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Checks, on the repaired cluster, properties that hold only without faults: when a push consumer's message is
/// redelivered to another consumer in its group, and the order of priorities.
///
/// A slow consumer keeps its message, even if its connections break. A killed consumer's message is redelivered within
/// 20 s, and a frozen consumer's when its registration has expired. None is dead-lettered, although each has only one
/// retry.
final class GrpcDrill {
    private static final String TOPIC = "v5-drill";
    private static final String URGENT = "v5-urgent";
    private static final int PRIORITIES = 3;
    private static final NodeId MACHINE = new NodeId("drill");
    private static final long TIMEOUT_NANOS = 30 * RunPlan.SECOND;

    /// What happens to a consumer, and the range of seconds within which its message must be redelivered to another
    /// consumer.
    private enum Fate {
        SLOW(Integer.MAX_VALUE, Integer.MAX_VALUE),
        MOVED(Integer.MAX_VALUE, Integer.MAX_VALUE),
        KILLED(10, 20),
        FROZEN(85, 155);

        private final int fromSeconds;
        private final int toSeconds;

        Fate(int fromSeconds, int toSeconds) {
            this.fromSeconds = fromSeconds;
            this.toSeconds = toSeconds;
        }

        GrpcConsumer.Source source() {
            return new GrpcConsumer.Source("v5-" + name().toLowerCase(Locale.ROOT), TOPIC, true);
        }
    }

    private final SimulatedCluster cluster;
    private final World world;
    private final LivenessChecks demands;
    private final Consumer<String> violated;
    private final List<GrpcClient> clients = new ArrayList<>();
    private final Map<Fate, Message> held = new EnumMap<>(Fate.class);
    private final Map<Fate, Long> movedNanos = new EnumMap<>(Fate.class);

    GrpcDrill(SimulatedCluster cluster, LivenessChecks demands, Consumer<String> violated) {
        this.cluster = cluster;
        this.demands = demands;
        this.violated = violated;
        world = cluster.world();
    }

    /// Runs the drill. Only a quarter of the runs check redeliveries, because waiting for them costs several times
    /// as much as the rest of a run.
    void run() {
        create();
        var producer = new GrpcProducer(client("producer"));
        checkPriorities(producer);
        if (world.random("drill").nextInt(4) == 0) checkRedeliveries(producer);
        clients.forEach(GrpcClient::kill);
    }

    private void checkRedeliveries(GrpcProducer producer) {
        var fates = EnumSet.allOf(Fate.class);
        var consumers = new EnumMap<Fate, GrpcConsumer>(Fate.class);
        for (var fate : fates)
            consumers.put(
                    fate,
                    new GrpcConsumer(
                                    client(fate.name()),
                                    fate.source(),
                                    (_, messages) -> held.putIfAbsent(fate, messages.getFirst()),
                                    violated)
                            .start());
        demands.await(
                "the consumers of the drill start",
                TIMEOUT_NANOS,
                () -> consumers.values().stream().allMatch(GrpcConsumer::hasStarted));
        producer.send(List.of(GrpcProducer.message(TOPIC, "drill", _ -> {})), () -> {});
        if (!awaitFirstSend("the consumers of the drill get their message", () -> held.size() == fates.size())) return;
        // The consumers' next receive requests confirm that the message has arrived.
        world.runFor(RunPlan.SECOND);
        consumers.forEach(this::applyFate);
        long began = world.nanos();
        world.runFor((Fate.FROZEN.toSeconds + 5) * RunPlan.SECOND);
        consumers.forEach((fate, consumer) -> checkRedelivery(fate, consumer, began));
    }

    /// Waits for the effect of a send to new queues. Returns false if a small heap has no room for them.
    private boolean awaitFirstSend(String what, BooleanSupplier isDone) {
        demands.await(what, TIMEOUT_NANOS, MemoryPressure.orQueueRejected(cluster, isDone));
        return isDone.getAsBoolean();
    }

    private void create() {
        var client = new SimulatedClient(cluster, MACHINE);
        var kept = cluster.plan().keeping().topicAttributes();
        var groups = Stream.of(Fate.values())
                .map(fate -> GroupConfig.named(fate.source().group())
                        .with(JsonObject.builder().put("retryMaxTimes", 1).build()));
        var setups = List.of(
                new TopicSetup(client, List.of(TOPIC), kept, 1, groups),
                new TopicSetup(
                        client,
                        List.of(URGENT),
                        kept + ",+message.type=PRIORITY",
                        PRIORITIES,
                        Stream.of(GroupConfig.named(URGENT))));
        // The FIFO topic's operator may have revoked write permission on all broker names of these topics.
        for (var broker : cluster.initialShards())
            setups.getFirst()
                    .add(new SimulatedClient.RequestSpec(
                            RequestCode.ADD_WRITE_PERM_OF_BROKER,
                            Fields.of("brokerName", broker),
                            Response.NO_BODY,
                            GrpcClient.TIMEOUT_NANOS));
        setups.forEach(TopicSetup::start);
        demands.await(
                "the drill's topics are created",
                TIMEOUT_NANOS,
                () -> setups.stream().allMatch(TopicSetup::isDone));
        cluster.network().quality(LinkQuality.PERFECT);
        world.runFor(RunPlan.SECOND);
    }

    private GrpcClient client(String id) {
        clients.add(new GrpcClient(cluster, MACHINE, id, SimulatedUsers.worker(cluster.plan())));
        return clients.getLast();
    }

    /// Checks that messages arrive in priority order. All are sent before the consumer starts, so each broker name
    /// returns all its messages in its first response.
    private void checkPriorities(GrpcProducer producer) {
        var messages = IntStream.range(0, 12)
                .mapToObj(i -> GrpcProducer.message(
                        URGENT,
                        "urgent-" + i,
                        system -> system.setPriority(producer.client().chance.nextInt(PRIORITIES + 1))))
                .toList();
        var open = new TreeSet<String>();
        producer.send(
                messages,
                () -> messages.forEach(
                        message -> open.add(message.getSystemProperties().getMessageId())));
        if (!awaitFirstSend("messages with priorities are stored", () -> !open.isEmpty())) return;
        new GrpcConsumer(
                        client("urgent"),
                        new GrpcConsumer.Source(URGENT, URGENT, true),
                        (consumer, batch) -> {
                            var levels = batch.stream()
                                    .map(message -> Math.min(
                                            message.getSystemProperties().getPriority(), PRIORITIES - 1))
                                    .toList();
                            if (!levels.equals(levels.stream()
                                    .sorted(Comparator.reverseOrder())
                                    .toList())) violated.accept("priorities arrived in the order " + levels);
                            consumer.acknowledge(
                                    batch,
                                    done -> done.forEach(message -> open.remove(
                                            message.getSystemProperties().getMessageId())));
                        },
                        violated)
                .start();
        demands.await("messages with priorities are consumed", TIMEOUT_NANOS, open::isEmpty);
    }

    /// Applies the fate to the consumer, and starts a second consumer in its group. With authentication, a guest
    /// user also falsely reports that the slow consumer has shut down.
    private void applyFate(Fate fate, GrpcConsumer consumer) {
        consumer.stopReceiving();
        switch (fate) {
            case SLOW -> {
                if (!SimulatedUsers.areEnabled(cluster.plan())) break;
                var guest = new GrpcClient(cluster, MACHINE, consumer.client.id, Optional.of(SimulatedUsers.GUEST));
                for (int i = 0; i < 2; i++)
                    guest.call(NotifyClientTerminationRequest.getDefaultInstance(), _ -> guest.kill());
            }
            // Skip Rust: its next receive went to another node and confirmed nothing, and its heartbeats
            // are too rare.
            case MOVED -> {
                if (consumer.client.sdk != GrpcClient.Sdk.RUST) consumer.client.reconnect();
            }
            case KILLED -> consumer.client.kill();
            case FROZEN -> consumer.client.freeze();
        }
        new GrpcConsumer(
                        client("rival of " + fate),
                        fate.source(),
                        (rival, messages) -> {
                            for (var message : messages)
                                if (isHeld(fate, message)) movedNanos.putIfAbsent(fate, world.nanos());
                            rival.acknowledge(messages, _ -> {});
                        },
                        violated)
                .start();
    }

    private boolean isHeld(Fate fate, Message message) {
        return SimulatedGrpcLoad.delivery(message)
                .equals(SimulatedGrpcLoad.delivery(Objects.requireNonNull(held.get(fate))));
    }

    private void checkRedelivery(Fate fate, GrpcConsumer consumer, long beganNanos) {
        var moved = movedNanos.get(fate);
        long seconds = moved == null ? Integer.MAX_VALUE : (moved - beganNanos) / RunPlan.SECOND;
        if (seconds < fate.fromSeconds || seconds > fate.toSeconds)
            violated.accept("the message of a " + fate + " consumer behaving like " + consumer.client.sdk
                    + (moved == null ? " was not redelivered" : " was redelivered after " + seconds + " s"));
        if (fate == Fate.FROZEN) cluster.situations().met(Situation.VERSION_5_CONSUMER_FROZEN);
    }
}
