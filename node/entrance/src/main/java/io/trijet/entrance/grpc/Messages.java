// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import io.trijet.grpc.wire.DeadLetterQueue;
import io.trijet.grpc.wire.Digest;
import io.trijet.grpc.wire.DigestType;
import io.trijet.grpc.wire.Encoding;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.Resource;
import io.trijet.grpc.wire.SystemProperties;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Messages as gRPC clients send and get them, and as the log has them. Pure.
final class Messages {
    /// What users may not set, and do not see (RocketMQ: `MessageConst.STRING_HASH_SET`).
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
            "TRACE_CONTEXT");

    private Messages() {}

    static boolean isReserved(String property) {
        return RESERVED.contains(property);
    }

    /// The properties that the log has of it.
    static MessageProperties properties(Message message) {
        var system = message.getSystemProperties();
        var editor = MessageProperties.of(message.getUserPropertiesMap()).edit();
        editor.set(PropertyNames.UNIQUE_KEY, system.getMessageId());
        editor.set(PropertyNames.PRODUCER_GROUP, message.getTopic().getName());
        if (system.hasTag()) editor.set(PropertyNames.TAGS, system.getTag());
        if (system.getKeysCount() > 0) editor.set(PropertyNames.KEYS, String.join(" ", system.getKeysList()));
        if (system.hasMessageGroup()) editor.set(PropertyNames.SHARDING_KEY, system.getMessageGroup());
        if (system.hasTraceContext()) editor.set("TRACE_CONTEXT", system.getTraceContext());
        if (system.hasDeliveryTimestamp())
            editor.set(PropertyNames.TIMER_DELIVER_MILLIS, Long.toString(Times.millis(system.getDeliveryTimestamp())));
        if (isTransactional(message)) editor.set(PropertyNames.TRANSACTION_PREPARED, "true");
        if (system.hasOrphanedTransactionRecoveryDuration())
            editor.set(
                    PropertyNames.CHECK_IMMUNITY_SECONDS,
                    Long.toString(
                            system.getOrphanedTransactionRecoveryDuration().getSeconds()));
        return editor.build();
    }

    static int sysFlag(Message message) {
        boolean isZipped = message.getSystemProperties().getBodyEncoding() == Encoding.GZIP;
        return (isTransactional(message) ? MessageSysFlag.TRANSACTION_PREPARED : 0)
                | (isZipped ? MessageSysFlag.COMPRESSED : 0);
    }

    static boolean isTransactional(Message message) {
        return message.getSystemProperties().getMessageType() == MessageType.TRANSACTION;
    }

    static MemorySegment body(Message message) {
        return MemorySegment.ofArray(message.getBody().toByteArray());
    }

    /// A stored message as a consumer, or a producer that is asked about it, gets it. `topic` is the one that the
    /// client knows it by.
    static Message.Builder toClient(StoredMessage stored, String topic, PlainBodies bodies) {
        var properties = stored.properties();
        var plain = bodies.of(stored);
        var body = plain.orElseGet(() -> bytes(stored.body()));
        var system = SystemProperties.newBuilder()
                .setMessageId(properties.get(PropertyNames.UNIQUE_KEY).orElseGet(stored::offsetMessageId))
                .setBodyDigest(Digest.newBuilder().setType(DigestType.MD5).setChecksum(md5Of(body)))
                .setBodyEncoding(plain.isPresent() ? Encoding.IDENTITY : Encoding.GZIP)
                .setMessageType(typeOf(properties))
                .setBornTimestamp(time(stored.bornTimestamp()))
                .setBornHost(stored.bornHost().toString())
                .setStoreTimestamp(time(stored.storeTimestamp()))
                .setStoreHost(stored.storeHost().toString())
                .setQueueId(stored.queueId())
                .setQueueOffset(stored.queueOffset())
                .setDeliveryAttempt(stored.reconsumeTimes() + 1);
        properties.get(PropertyNames.TAGS).ifPresent(system::setTag);
        properties.get(PropertyNames.KEYS).ifPresent(keys -> system.addAllKeys(List.of(keys.split(" ", -1))));
        properties.get(PropertyNames.SHARDING_KEY).ifPresent(system::setMessageGroup);
        properties.get("TRACE_CONTEXT").ifPresent(system::setTraceContext);
        properties
                .get(PropertyNames.TIMER_DELIVER_MILLIS)
                .flatMap(Messages::timeIn)
                .ifPresent(system::setDeliveryTimestamp);
        properties
                .get(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC)
                .ifPresent(origin -> system.setDeadLetterQueue(DeadLetterQueue.newBuilder()
                        .setTopic(origin)
                        .setMessageId(properties
                                .get(PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID)
                                .orElse(""))));
        var message = Message.newBuilder()
                .setTopic(Resource.newBuilder().setName(topic))
                .setSystemProperties(system)
                .setBody(body);
        properties.forEach((name, value) -> {
            if (!RESERVED.contains(name)) message.putUserProperties(name, value);
        });
        return message;
    }

    static MessageType typeOf(Message message) {
        return typeOf(properties(message));
    }

    private static MessageType typeOf(MessageProperties properties) {
        if (properties.contains(PropertyNames.TRANSACTION_PREPARED)) return MessageType.TRANSACTION;
        if (properties.contains(PropertyNames.TIMER_DELIVER_MILLIS)) return MessageType.DELAY;
        return properties.contains(PropertyNames.SHARDING_KEY) ? MessageType.FIFO : MessageType.NORMAL;
    }

    private static Timestamp time(long millis) {
        return Times.point(millis);
    }

    /// A remoting producer may store any text in a property.
    private static Optional<Timestamp> timeIn(String millis) {
        try {
            return Optional.of(time(Long.parseLong(millis)));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    static ByteString bytes(MemorySegment segment) {
        return UnsafeByteOperations.unsafeWrap(segment.toArray(ValueLayout.JAVA_BYTE));
    }

    /// As RocketMQ does: each client writes a CRC in another way, and takes what it does not recognize for corrupted.
    private static String md5Of(ByteString body) {
        try {
            var digest = MessageDigest.getInstance("MD5");
            digest.update(body.asReadOnlyByteBuffer());
            return HexFormat.of().withUpperCase().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has MD5", e);
        }
    }
}
