// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.simulation.checker.MirrorHistory;
import io.trijet.simulation.checker.QueueId;
import io.trijet.world.VirtualClock;
import io.trijet.world.World;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/// Sends every kind of message to the currently selected site: plain, batched, compressed in two ways, large, delayed,
/// transactional, and with malformed properties. It never retries, so each id has one original.
final class MirroredProducer {
    private static final int ZLIB = MessageSysFlag.COMPRESSED | 3 << 8;
    private static final int ZSTD = MessageSysFlag.COMPRESSED | 2 << 8;
    private static final int MAX_UNPACKED_BYTES = 4 << 20;
    private static final String COLOUR = "colour";
    private static final String GROUP = "producers";

    private final String name;
    private final World world;
    private final RandomGenerator chance;
    private final MirrorHistory history;
    private Optional<MirroredSite> site = Optional.empty();
    private int count;
    private int inFlightCount;

    private enum Kind {
        PLAIN,
        BATCH,
        IN_ZLIB,
        IN_ZSTD,
        LARGE,
        DELAYED,
        TRANSACTIONAL,
        MALFORMED
    }

    MirroredProducer(String name, World world, MirrorHistory history) {
        this.name = name;
        this.world = world;
        this.history = history;
        chance = world.random("mirrored producer " + name);
        scheduleNext();
    }

    void sendTo(Optional<MirroredSite> other) {
        site = other;
    }

    boolean isIdle() {
        return inFlightCount == 0;
    }

    private void scheduleNext() {
        world.after(chance.nextLong(120 * RunPlan.MILLI), () -> {
            site.filter(_ -> inFlightCount < 4).ifPresent(this::send);
            scheduleNext();
        });
    }

    private void send(MirroredSite to) {
        var queues = to.queues();
        if (queues.isEmpty()) return;
        var queue = queues.get(chance.nextInt(queues.size()));
        var kind = chance.nextBoolean() ? Kind.PLAIN : Kind.values()[chance.nextInt(Kind.values().length)];
        var ids = IntStream.range(0, kind == Kind.BATCH ? 2 + chance.nextInt(20) : 1)
                .mapToObj(_ -> name + "-" + count++)
                .toList();
        for (var id : ids) history.sending(to.name(), id);
        inFlightCount++;
        to.request(queue.broker(), request(queue, kind, ids, to.cluster().plan().segmentBytes()), answer -> {
            if (MirroredSite.isSuccess(answer) && kind == Kind.TRANSACTIONAL) {
                commit(to, queue, ids.getFirst(), answer.orElseThrow());
                return;
            }
            inFlightCount--;
            if (!MirroredSite.isSuccess(answer) || kind == Kind.DELAYED) return;
            for (var id : ids) history.add(new MirrorHistory.Sent(to.name(), id, new VirtualClock(world).wallMillis()));
        });
    }

    private SimulatedClient.RequestSpec request(QueueId queue, Kind kind, List<String> ids, long segmentBytes) {
        var parts = ids.stream()
                .map(id -> new BatchBody.Part(chance.nextInt(3), body(id, kind, segmentBytes), properties(id, kind)))
                .toList();
        int sysFlag = switch (kind) {
            case IN_ZLIB -> ZLIB;
            case IN_ZSTD -> ZSTD;
            case TRANSACTIONAL -> MessageSysFlag.TRANSACTION_PREPARED;
            case PLAIN, BATCH, LARGE, DELAYED, MALFORMED -> 0;
        };
        boolean isBatch = kind == Kind.BATCH;
        var first = parts.getFirst();
        var fields = Fields.builder()
                .add("a", GROUP)
                .add("b", queue.topic())
                .add("c", Names.TEMPLATE_TOPIC)
                .add("d", 1)
                .add("e", queue.queueId())
                .add("f", sysFlag)
                .add("g", 1)
                .add("h", first.flag())
                .add("i", isBatch ? "" : first.properties().encodedText())
                .add("m", isBatch)
                .add("n", queue.broker());
        return new SimulatedClient.RequestSpec(
                isBatch ? RequestCode.SEND_BATCH_MESSAGE : RequestCode.SEND_MESSAGE_V2,
                fields.build(),
                isBatch ? BatchBody.encode(parts) : first.body(),
                MirroredSite.TIMEOUT_NANOS);
    }

    /// Builds a message body. Five large bodies exceed what the destination accepts at once. Bodies flagged as zstd
    /// are not compressed, since nothing decompresses them.
    private MemorySegment body(String id, Kind kind, long segmentBytes) {
        int padding =
                kind == Kind.LARGE ? (int) (segmentBytes / 5) : chance.nextInt(kind == Kind.IN_ZLIB ? 6_000 : 100);
        var plain = (id + " ".repeat(padding)).getBytes(StandardCharsets.UTF_8);
        if (kind != Kind.IN_ZLIB) return MemorySegment.ofArray(plain);
        var packed = new ByteArrayOutputStream();
        return SimulatedCluster.orFail(() -> {
            try (var out = new DeflaterOutputStream(packed)) {
                out.write(plain);
            }
            return MemorySegment.ofArray(packed.toByteArray());
        });
    }

    private MessageProperties properties(String id, Kind kind) {
        var usual = MessageProperties.NONE
                .with(PropertyNames.UNIQUE_KEY, id)
                .with(PropertyNames.KEYS, id)
                .with(PropertyNames.TAGS, chance.nextBoolean() ? "a" : "b")
                .with(COLOUR, "green" + chance.nextInt(10));
        return switch (kind) {
            case DELAYED -> usual.with(PropertyNames.TIMER_DELAY_MILLIS, Integer.toString(1 + chance.nextInt(1_500)));
            case TRANSACTIONAL ->
                usual.with(PropertyNames.TRANSACTION_PREPARED, "true").with(PropertyNames.PRODUCER_GROUP, GROUP);
            case MALFORMED ->
                MessageProperties.ofEncoded(
                        "\2no value\2\1no name\2MIRRORED_FROM\1a/b/c\2two\1\1separators\2" + usual.encodedText());
            case PLAIN, BATCH, IN_ZLIB, IN_ZSTD, LARGE -> usual;
        };
    }

    /// Sends the transaction's commit once. If it is lost, the message stays undecided.
    private void commit(MirroredSite to, QueueId queue, String id, Frame stored) {
        var reply = new SimulatedClient.Reply.Answered(stored);
        var fields = Fields.builder()
                .add("producerGroup", GROUP)
                .add("tranStateTableOffset", SendProtocol.queueOffset(reply))
                .add("commitLogOffset", SendProtocol.physicalOffset(reply))
                .add("commitOrRollback", MessageSysFlag.TRANSACTION_COMMIT)
                .add("msgId", id)
                .add("bname", queue.broker());
        to.request(queue.broker(), RequestCode.END_TRANSACTION, fields.build(), _ -> inFlightCount--);
    }

    static MirrorHistory.Stored stored(QueueId queue, StoredMessage message) {
        var properties = message.properties();
        var bytes = message.body().toArray(ValueLayout.JAVA_BYTE);
        int packing = message.sysFlag() & (MessageSysFlag.COMPRESSED | MessageSysFlag.COMPRESSION_MASK);
        var plain = packing != ZLIB
                ? bytes
                : SimulatedCluster.orFail(() -> {
                    try (var in = new InflaterInputStream(new ByteArrayInputStream(bytes))) {
                        return in.readNBytes(MAX_UNPACKED_BYTES);
                    }
                });
        var seen = Stream.of(PropertyNames.KEYS, PropertyNames.TAGS, COLOUR, "two")
                .map(property -> properties.get(property).orElse(""))
                .toList();
        var content = seen + " flag " + message.flag() + (packing == ZSTD ? " in zstd " : " ") + Arrays.hashCode(plain);
        return new MirrorHistory.Stored(queue, message.queueOffset(), id(message), content, message.storeTimestamp());
    }

    static String id(StoredMessage message) {
        return message.properties().get(PropertyNames.UNIQUE_KEY).orElse("");
    }
}
