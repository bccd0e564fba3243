// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.message;

import io.trijet.grpc.wire.Digest;
import io.trijet.grpc.wire.DigestType;
import io.trijet.grpc.wire.Encoding;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.SystemProperties;
import io.trijet.grpc.wire.SystemPropertiesOrBuilder;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.session.call.Times;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Converts messages between the form that gRPC clients send and receive and the form in the log. Pure.
public final class Messages {
    /// The system properties, which users can neither set nor see (RocketMQ: `MessageConst.STRING_HASH_SET`).
    private static final Set<String> RESERVED = Set.of(
            PropertyNames.KEYS,
            PropertyNames.TAGS,
            PropertyNames.WAIT,
            PropertyNames.UNIQUE_KEY,
            PropertyNames.ORIGIN_MESSAGE_ID,
            PropertyNames.INSTANCE_ID,
            PropertyNames.DELAY_LEVEL,
            PropertyNames.TIMER_DELAY_SECONDS,
            PropertyNames.TIMER_DELAY_MILLIS,
            PropertyNames.TIMER_DELIVER_MILLIS,
            PropertyNames.TIMER_DUE_MILLIS,
            PropertyNames.SHARDING_KEY,
            PropertyNames.PRIORITY,
            PropertyNames.LITE_TOPIC,
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QUEUE_ID,
            PropertyNames.RETRY_TOPIC,
            PropertyNames.RECONSUME_TIME,
            PropertyNames.MAX_RECONSUME_TIMES,
            PropertyNames.DEAD_LETTER_ORIGIN_TOPIC,
            PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID,
            PropertyNames.TRANSACTION_PREPARED,
            PropertyNames.PRODUCER_GROUP,
            PropertyNames.CHECK_IMMUNITY_SECONDS,
            PropertyNames.REGION,
            PropertyNames.TRACE_ON,
            PropertyNames.CLUSTER,
            PropertyNames.POP_CHECK_POINT,
            "BORN_TIMESTAMP",
            "__BORNHOST",
            PropertyNames.SENDER,
            PropertyNames.TRACE_CONTEXT);

    private static final Digest WRONG_DIGEST = Digest.newBuilder()
            .setType(DigestType.MD5)
            .setChecksum("0".repeat(32))
            .build();

    private Messages() {}

    static boolean isReserved(String property) {
        return RESERVED.contains(property);
    }

    /// Returns the properties to store for a message that has passed `MessageRules`.
    public static MessageProperties properties(Message message) {
        var system = message.getSystemProperties();
        var text = new StringBuilder(128);
        message.getUserPropertiesMap().forEach((name, value) -> add(text, name, value));
        add(text, PropertyNames.UNIQUE_KEY, system.getMessageId());
        add(text, PropertyNames.PRODUCER_GROUP, message.getTopic().getName());
        if (system.hasTag()) add(text, PropertyNames.TAGS, system.getTag());
        if (system.getKeysCount() > 0) add(text, PropertyNames.KEYS, String.join(" ", system.getKeysList()));
        if (system.hasMessageGroup()) add(text, PropertyNames.SHARDING_KEY, system.getMessageGroup());
        if (system.hasTraceContext()) add(text, PropertyNames.TRACE_CONTEXT, system.getTraceContext());
        if (system.hasDeliveryTimestamp())
            add(text, PropertyNames.TIMER_DELIVER_MILLIS, Times.millis(system.getDeliveryTimestamp()));
        if (typeOf(message) == MessageType.TRANSACTION) add(text, PropertyNames.TRANSACTION_PREPARED, true);
        if (typeOf(message) == MessageType.PRIORITY) add(text, PropertyNames.PRIORITY, system.getPriority());
        if (system.hasOrphanedTransactionRecoveryDuration())
            add(
                    text,
                    PropertyNames.CHECK_IMMUNITY_SECONDS,
                    system.getOrphanedTransactionRecoveryDuration().getSeconds());
        return MessageProperties.ofEncoded(text.toString());
    }

    private static void add(StringBuilder text, String name, Object value) {
        text.append(name).append('\1').append(value).append('\2');
    }

    /// Returns the first type that applies: transaction, delay, FIFO, priority or normal. The type that the client
    /// declares is trusted only for transactions.
    public static MessageType typeOf(Message message) {
        return typeOf(message.getSystemProperties());
    }

    private static MessageType typeOf(SystemPropertiesOrBuilder system) {
        if (system.getMessageType() == MessageType.TRANSACTION) return MessageType.TRANSACTION;
        if (system.hasDeliveryTimestamp()) return MessageType.DELAY;
        if (!system.getMessageGroup().isEmpty()) return MessageType.FIFO;
        return system.hasPriority() ? MessageType.PRIORITY : MessageType.NORMAL;
    }

    public static int sysFlag(Message message) {
        boolean isZipped = message.getSystemProperties().getBodyEncoding() == Encoding.GZIP;
        return (typeOf(message) == MessageType.TRANSACTION ? MessageSysFlag.TRANSACTION_PREPARED : 0)
                | (isZipped ? MessageSysFlag.COMPRESSED : 0);
    }

    /// Returns the body as a view of the request's bytes, without copying.
    public static MemorySegment body(Message message) {
        return MemorySegment.ofBuffer(message.getBody().asReadOnlyByteBuffer());
    }

    /// Converts a stored message for delivery to a consumer, or to a producer in a transaction check. `topic` is
    /// the topic name that the client expects. The result keeps a view of the stored body.
    public static Message.Builder toClient(StoredMessage stored, String topic, BodyDecompressor bodies) {
        var plain = bodies.of(stored);
        var body = plain.orElseGet(() -> BodyDecompressor.view(stored.body()));
        // A wrong digest makes the client treat only this message as corrupt, without decompressing it.
        boolean isMarkedCorrupt = plain.isEmpty() && bodies.failsResponse(stored);
        var message = Message.newBuilder()
                .setTopic(Resource.newBuilder().setName(topic))
                .setBody(body);
        var system = message.getSystemPropertiesBuilder()
                .setBodyDigest(isMarkedCorrupt ? WRONG_DIGEST : bodies.digest(body))
                .setBodyEncoding(plain.isPresent() || isMarkedCorrupt ? Encoding.IDENTITY : Encoding.GZIP)
                .setBornTimestamp(Times.point(stored.bornTimestamp()))
                .setBornHost(stored.bornHost().toString())
                .setStoreTimestamp(Times.point(stored.storeTimestamp()))
                .setStoreHost(stored.storeHost().toString())
                .setQueueId(stored.queueId())
                .setQueueOffset(stored.queueOffset())
                .setDeliveryAttempt(stored.reconsumeTimes() + 1);
        stored.properties().forEach((name, value) -> {
            if (RESERVED.contains(name)) set(system, name, value);
            else message.putUserProperties(name, value);
        });
        if (system.getMessageId().isEmpty()) system.setMessageId(stored.offsetMessageId());
        system.setMessageType(typeOf(system));
        return message;
    }

    /// Sets the system property that corresponds to a stored property. Skips malformed numbers, because a remoting
    /// producer may store any text.
    private static void set(SystemProperties.Builder system, String name, String value) {
        switch (name) {
            case PropertyNames.UNIQUE_KEY -> system.setMessageId(value);
            case PropertyNames.TAGS -> system.setTag(value);
            case PropertyNames.KEYS -> system.clearKeys().addAllKeys(List.of(value.split(" ", -1)));
            case PropertyNames.SHARDING_KEY -> system.setMessageGroup(value);
            case PropertyNames.TRACE_CONTEXT -> system.setTraceContext(value);
            case PropertyNames.TRANSACTION_PREPARED -> system.setMessageType(MessageType.TRANSACTION);
            case PropertyNames.TIMER_DELIVER_MILLIS ->
                number(value).map(Times::point).ifPresent(system::setDeliveryTimestamp);
            case PropertyNames.PRIORITY ->
                number(value)
                        .filter(level -> level >= 0 && level <= Integer.MAX_VALUE)
                        .ifPresent(level -> system.setPriority(level.intValue()));
            case PropertyNames.DEAD_LETTER_ORIGIN_TOPIC ->
                system.getDeadLetterQueueBuilder().setTopic(value);
            case PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID ->
                system.getDeadLetterQueueBuilder().setMessageId(value);
            default -> {}
        }
    }

    private static Optional<Long> number(String text) {
        try {
            return Optional.of(Long.parseLong(text));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }
}
