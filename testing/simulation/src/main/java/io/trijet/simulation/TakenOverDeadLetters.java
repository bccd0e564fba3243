// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Dead letters that arrive at one cluster while an operator copies them to another, again and again and under faults.
/// In the end both clusters must hold the same dead letters, and one more pass must copy nothing.
final class TakenOverDeadLetters {
    private static final String TOPIC = Names.deadLetterTopic("failing");
    private static final int ZSTD = MessageSysFlag.COMPRESSED | 2 << 8;

    private final MirroredSite old;
    private final MirroredSite own;
    private final SimulatedMirror copier;
    private final Consumer<Violation> violated;
    private final World world;
    private final RandomGenerator chance;
    private final List<String> brokers;
    private boolean isOver;
    private boolean isAnyAcknowledged;
    private int count;
    private int inFlightCount;

    TakenOverDeadLetters(MirroredSite old, MirroredSite own, SimulatedMirror copier, Consumer<Violation> violated) {
        this.old = old;
        this.own = own;
        this.copier = copier;
        this.violated = violated;
        world = old.cluster().world();
        chance = world.random("dead letters of a takeover");
        brokers = List.copyOf(old.cluster().initialShards());
    }

    /// Starts sending and copying dead letters. The topic is write-only at first, as early versions of RocketMQ
    /// create it.
    void start() {
        for (var broker : brokers) put(broker, Permission.WRITE);
        sendLater();
        copyLater();
    }

    private void put(String broker, int permission) {
        var fields = Fields.builder()
                .add("bname", broker)
                .add("topic", TOPIC)
                .add("defaultTopic", Names.TEMPLATE_TOPIC)
                .add("readQueueNums", 1)
                .add("writeQueueNums", 1)
                .add("perm", permission)
                .add("topicFilterType", "SINGLE_TAG");
        old.call(broker, RequestCode.UPDATE_AND_CREATE_TOPIC, fields.build(), ResponseCode.SUCCESS);
    }

    private void sendLater() {
        world.after(chance.nextLong(300 * RunPlan.MILLI), () -> {
            if (isSendingOver()) return;
            var broker = brokers.get(chance.nextInt(brokers.size()));
            inFlightCount++;
            old.request(broker, send(broker, "dead-" + count++), answer -> {
                inFlightCount--;
                isAnyAcknowledged |= MirroredSite.isSuccess(answer);
            });
            sendLater();
        });
    }

    /// Faults can fail every send. Without a dead letter, the copier creates no topic, and nothing is checked.
    private boolean isSendingOver() {
        return isOver && isAnyAcknowledged;
    }

    private SimulatedClient.RequestSpec send(String broker, String id) {
        var properties =
                MessageProperties.NONE.with(PropertyNames.UNIQUE_KEY, id).with(PropertyNames.RETRY_TOPIC, "orders");
        var fields = Fields.builder()
                .add("a", "producers")
                .add("b", TOPIC)
                .add("c", Names.TEMPLATE_TOPIC)
                .add("d", 1)
                .add("e", 0)
                .add("f", chance.nextBoolean() ? ZSTD : 0)
                .add("g", count)
                .add("h", chance.nextInt(3))
                .add("i", properties.encodedText())
                .add("j", chance.nextInt(20))
                .add("n", broker);
        var body = MemorySegment.ofArray(id.getBytes(StandardCharsets.UTF_8));
        return new SimulatedClient.RequestSpec(
                RequestCode.SEND_MESSAGE_V2, fields.build(), body, MirroredSite.TIMEOUT_NANOS);
    }

    private void copyLater() {
        world.after(chance.nextLong(4 * RunPlan.SECOND), () -> {
            if (isOver) return;
            if (copier.isStopped()) copier.copyDeadLetters();
            copyLater();
        });
    }

    void repair() {
        isOver = true;
        copier.repair();
    }

    /// Checks the copied dead letters. Call after `repair`, once both clusters are healthy.
    void verify() {
        old.await(
                "the last dead letters arrive",
                () -> isSendingOver() && inFlightCount == 0 && copier.isStopped() && copier.isQuiet());
        var copies = copy();
        var originals = new TreeSet<String>();
        for (var broker : brokers) {
            put(broker, Permission.READ_WRITE);
            originals.addAll(contents(old, broker));
        }
        require("a takeover copies every dead letter", originals, copies);
        require("a takeover invents no dead letter", Set.copyOf(copies), List.copyOf(originals));
        old.cluster()
                .situations()
                .met(
                        Situation.DEAD_LETTER_COPIED_TWICE,
                        copies.size() - Set.copyOf(copies).size());
        int again = copy().size() - copies.size();
        if (again > 0) violated.accept(new Violation("a repeated takeover copies nothing", again + " were copied"));
    }

    /// Runs the copier once, and returns all dead letters at the destination.
    private List<String> copy() {
        copier.copyDeadLetters();
        old.await("the dead letters are copied", copier::isStopped);
        return contents(own, SimulatedCluster.SHARD);
    }

    private void require(String check, Set<String> wanted, List<String> found) {
        wanted.stream()
                .filter(message -> !found.contains(message))
                .sorted()
                .findFirst()
                .ifPresent(message -> violated.accept(new Violation(check, "only one cluster has " + message)));
    }

    private static List<String> contents(MirroredSite site, String broker) {
        return site.read(new QueueId(broker, TOPIC, 0)).stream()
                .map(TakenOverDeadLetters::content)
                .toList();
    }

    private static String content(StoredMessage message) {
        return List.of(
                        MirroredProducer.id(message),
                        message.properties().get(PropertyNames.RETRY_TOPIC),
                        message.sysFlag() & ZSTD,
                        message.flag(),
                        message.bornTimestamp(),
                        message.reconsumeTimes(),
                        new String(message.body().toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8))
                .toString();
    }
}
