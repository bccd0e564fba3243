// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.transaction;

import io.trijet.protocol.Push;
import io.trijet.protocol.PushToClient;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.message.WireHost;
import io.trijet.protocol.name.Names;
import io.trijet.storage.index.QueueKey;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The log messages that make up a transaction (RocketMQ: `TransactionalMessageBridge`, `EndTransactionProcessor`).
/// Pure.
public final class HalfMessages {
    /// The maximum number of half messages in one check record, so that their positions fit in its properties.
    static final int MAX_CHECKED = 1000;

    /// The single queue that holds all half messages of a shard.
    public static final QueueKey QUEUE = new QueueKey(Names.HALF_TOPIC, 0);

    /// The queue that holds copies of the half messages that were given up because no producer committed or rolled
    /// them back.
    public static final QueueKey GIVEN_UP = new QueueKey(Names.TRANSACTION_CHECK_TOPIC, 0);
    /// The queue that holds operators' manual commits and rollbacks. It shares a topic, and so its retention, with
    /// the abandoned half messages in `GIVEN_UP`; a decision therefore never expires before its message. Consumers
    /// cannot see this queue.
    public static final QueueKey VERDICTS = new QueueKey(Names.TRANSACTION_CHECK_TOPIC, 1);

    private HalfMessages() {}

    /// Converts a transactional message to its half message, which is invisible to consumers.
    public static MessageDraft half(MessageDraft message) {
        var properties = message.properties()
                .edit()
                .set(PropertyNames.REAL_TOPIC, message.topic())
                .set(PropertyNames.REAL_QUEUE_ID, Integer.toString(message.queueId()));
        message.properties()
                .get(PropertyNames.UNIQUE_KEY)
                .ifPresent(id -> properties.setFromClient(PropertyNames.TRANSACTION_ID, id));
        return copy(message, Names.HALF_TOPIC, 0, MessageSysFlag.TRANSACTION_NONE, 0, properties.build());
    }

    /// Returns the destination topic of a half message.
    public static String realTopic(StoredMessage half) {
        return half.properties().get(PropertyNames.REAL_TOPIC).orElse("");
    }

    /// Builds the message to deliver when a transaction commits. As in RocketMQ it keeps `TRAN_MSG`, which signals
    /// to consumers that it has a transaction id. If the topic now has fewer queues, the queue id wraps around; if
    /// the topic is unknown, the id is kept, as in RocketMQ's store.
    public static MessageDraft committed(StoredMessage half, @Nullable TopicConfig topic) {
        int queueId = realQueueId(half);
        return copy(
                half.toDraft(),
                realTopic(half),
                topic == null ? queueId : topic.remainingQueue(queueId),
                MessageSysFlag.TRANSACTION_COMMIT,
                half.physicalOffset(),
                withoutPlace(half.properties()));
    }

    public static String producerGroup(StoredMessage half) {
        return half.properties().get(PropertyNames.PRODUCER_GROUP).orElse("");
    }

    /// Builds the transaction check for a producer. It carries the message with its real topic and queue.
    public static PushToClient check(String brokerName, StoredMessage half, String clientId) {
        var real = copy(half.toDraft(), realTopic(half), realQueueId(half), half.sysFlag(), 0, half.properties());
        var push = Push.checkTransaction(brokerName, half, real.topic(), half.encodeAs(real));
        return new PushToClient(clientId, producerGroup(half), push);
    }

    /// Returns the half message with a property that holds the number of status checks, including the current one.
    /// A producer's transaction listener may use it to decide. The property is omitted if it does not fit.
    public static StoredMessage counted(StoredMessage half, int checks) {
        var counted = half.properties().with(PropertyNames.TRANSACTION_CHECK_TIMES, Integer.toString(checks));
        return counted.encodedBytes() <= MessageProperties.MAX_BYTES ? half.with(counted) : half;
    }

    /// Builds the marker that records a rollback.
    public static MessageDraft rolledBack(long halfPhysicalOffset, long nowMillis, WireHost host) {
        return new MessageDraft(
                Names.HALF_OPERATION_TOPIC,
                0,
                0,
                MessageSysFlag.TRANSACTION_ROLLBACK,
                nowMillis,
                host,
                0,
                halfPhysicalOffset,
                MessageProperties.NONE,
                Response.NO_BODY);
    }

    /// Builds the copy of a half message that no producer committed or rolled back, in the topic where operators
    /// can find it.
    public static MessageDraft undecided(StoredMessage half, int checks) {
        return copy(
                half.toDraft(),
                Names.TRANSACTION_CHECK_TOPIC,
                0,
                MessageSysFlag.TRANSACTION_NONE,
                half.physicalOffset(),
                counted(half, checks).properties());
    }

    /// Builds the message that records an operator's manual commit or rollback. `message` is the half message or,
    /// if the broker has given up on the transaction, its saved copy.
    ///
    /// Recording a commit does not yet deliver the message. The record is tracked as a pending transaction until
    /// the message has been appended to its real topic.
    public static MessageDraft verdict(StoredMessage message, long halfPhysicalOffset, boolean isCommit) {
        int type = isCommit ? MessageSysFlag.TRANSACTION_COMMIT : MessageSysFlag.TRANSACTION_ROLLBACK;
        return copy(
                message.toDraft(),
                VERDICTS.topic(),
                VERDICTS.queueId(),
                type,
                halfPhysicalOffset,
                message.properties());
    }

    public static boolean isVerdict(StoredMessage message) {
        return VERDICTS.equals(new QueueKey(message.topic(), message.queueId()));
    }

    public static boolean isCommit(int sysFlag) {
        return (sysFlag & MessageSysFlag.TRANSACTION_MASK) == MessageSysFlag.TRANSACTION_COMMIT;
    }

    /// Builds the marker that records one more check of each of these half messages.
    public static MessageDraft checks(long[] halfPositions, long nowMillis, WireHost host) {
        assert halfPositions.length <= MAX_CHECKED : halfPositions.length + " checks in one record";
        var positions = new StringBuilder();
        for (long position : halfPositions) {
            if (!positions.isEmpty()) positions.append(',');
            positions.append(position);
        }
        return new MessageDraft(
                Names.HALF_OPERATION_TOPIC,
                0,
                0,
                0,
                nowMillis,
                host,
                0,
                0,
                MessageProperties.NONE.with(PropertyNames.CHECKED_HALF_MESSAGES, positions.toString()),
                Response.NO_BODY);
    }

    static long[] checked(String positions) {
        return Stream.of(positions.split(",", -1)).mapToLong(Long::parseLong).toArray();
    }

    /// Returns the message's own delay before its first check, or 0 if it has none. As in RocketMQ, a non-numeric
    /// value counts as none.
    static int immunitySeconds(MessageProperties properties) {
        try {
            return Math.max(
                    0,
                    Integer.parseInt(
                            properties.get(PropertyNames.CHECK_IMMUNITY_SECONDS).orElse("0")));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    /// Returns the error response if the decision does not apply to this half message.
    public static Optional<Response> rejection(Request.EndTransaction decision, StoredMessage half) {
        if (isVerdict(half)) return mismatch("an operator has decided the transaction");
        var group = half.properties().get(PropertyNames.PRODUCER_GROUP);
        if (!group.equals(Optional.of(decision.producerGroup())))
            return mismatch("the half message belongs to producer group " + group.orElse("") + ", not "
                    + decision.producerGroup());
        if (half.queueOffset() != decision.halfQueueOffset())
            return mismatch(
                    "the half message has queue offset " + half.queueOffset() + ", not " + decision.halfQueueOffset());
        return Optional.empty();
    }

    private static Optional<Response> mismatch(String why) {
        return Optional.of(Response.reject(ResponseCode.SYSTEM_ERROR, why));
    }

    private static int realQueueId(StoredMessage half) {
        return Integer.parseInt(
                half.properties().get(PropertyNames.REAL_QUEUE_ID).orElse("0"));
    }

    private static MessageProperties withoutPlace(MessageProperties properties) {
        return properties
                .edit()
                .remove(PropertyNames.REAL_TOPIC)
                .remove(PropertyNames.REAL_QUEUE_ID)
                .remove(PropertyNames.SENDER)
                .build();
    }

    private static MessageDraft copy(
            MessageDraft message,
            String topic,
            int queueId,
            int transactionType,
            long preparedTransactionOffset,
            MessageProperties properties) {
        return new MessageDraft(
                topic,
                queueId,
                message.flag(),
                MessageSysFlag.withTransactionType(message.sysFlag(), transactionType),
                message.bornTimestamp(),
                message.bornHost(),
                message.reconsumeTimes(),
                preparedTransactionOffset,
                properties,
                message.body());
    }
}
