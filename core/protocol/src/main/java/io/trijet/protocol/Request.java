// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static io.trijet.protocol.Command.By.ANY_REPLICA;
import static io.trijet.protocol.Command.By.LEADER;
import static io.trijet.protocol.Command.By.LEADER_OF_SAFE_TERM;
import static io.trijet.protocol.Command.Scope.BROKER;
import static io.trijet.protocol.Command.Scope.NODE;
import static io.trijet.protocol.Command.command;
import static io.trijet.protocol.Command.to;
import static io.trijet.protocol.RequestPermissions.both;
import static io.trijet.protocol.RequestPermissions.nothing;
import static io.trijet.protocol.RequestPermissions.toBoth;
import static io.trijet.protocol.RequestPermissions.toGroup;
import static io.trijet.protocol.RequestPermissions.toTopic;
import static io.trijet.protocol.access.Action.PUB;
import static io.trijet.protocol.access.Action.SUB;

import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.access.Resource;
import io.trijet.protocol.body.BatchAck;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.protocol.name.Names;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/// A decoded request from a client or tool: one record per command, with typed and validated fields. This interface has
/// the requests that carry messages or refer to individual ones; the others are in `ConsumerRequest`, `CatalogRequest`,
/// `RegistrationRequest`, `AdminRequest`, `UserRequest` and `SettingsRequest`.
///
/// A request is declared in one place: a row in the `COMMANDS` of its interface, and its record beside them.
///
/// `Command.read` creates the records. A `MemorySegment` is a view of the received frame and is valid only as long as
/// the frame; everything else may be retained.
public interface Request {
    List<Command> COMMANDS = List.of(
            command(to("SEND_MESSAGE", 10, BROKER, LEADER), SendCodec::decodeLong, Request::publish),
            command(to("SEND_MESSAGE_V2", 310, BROKER, LEADER), SendCodec::decodeShort, Request::publish),
            command(to("SEND_BATCH_MESSAGE", 320, BROKER, LEADER), SendCodec::decodeBatch, Request::publish),
            // A reply goes to a client that asked for it: everybody may send one.
            command(
                    to("SEND_REPLY_MESSAGE", 324, NODE, ANY_REPLICA),
                    (in, body) -> new SendReply(SendCodec.decodeLong(in, body)),
                    nothing()),
            command(
                    to("SEND_REPLY_MESSAGE_V2", 325, NODE, ANY_REPLICA),
                    (in, body) -> new SendReply(SendCodec.decodeShort(in, body)),
                    nothing()),
            command(
                    to("RECALL_MESSAGE", 370, BROKER, LEADER_OF_SAFE_TERM),
                    (in, _) -> new RecallMessage(in.text("topic"), in.text("recallHandle")),
                    (recall, _) -> List.of(publish(recall.topic()))),
            command(
                    to("END_TRANSACTION", 37, BROKER, LEADER_OF_SAFE_TERM),
                    (in, _) -> new EndTransaction(
                            in.optionalText("topic"),
                            in.text("producerGroup"),
                            in.number("tranStateTableOffset"),
                            in.number("commitLogOffset"),
                            in.integer("commitOrRollback"),
                            in.text("msgId")),
                    (end, _) -> end.topic().map(Request::publish).stream().toList()),
            command(
                    to("PULL_MESSAGE", 11, BROKER, ANY_REPLICA),
                    (in, _) -> PullDecoder.decode(in),
                    both(Pull::group, Pull::topic, SUB)),
            command(
                    to("LITE_PULL_MESSAGE", 361, BROKER, ANY_REPLICA),
                    (in, _) -> PullDecoder.decode(in),
                    both(Pull::group, Pull::topic, SUB)),
            command(
                    to("CONSUMER_SEND_MSG_BACK", 36, BROKER, LEADER),
                    (in, _) -> new SendBack(
                            in.number("offset"),
                            in.text("group"),
                            in.integer("delayLevel"),
                            in.optionalText("originTopic"),
                            in.optionalInteger("maxReconsumeTimes")),
                    (back, _) -> List.of(
                            toGroup(back.group(), SUB),
                            back.originTopic()
                                    .map(name -> toTopic(name, SUB))
                                    .orElseGet(() -> RequiredAccess.to(Resource.anyTopic(), SUB)))),
            command(
                    to("POP_MESSAGE", 200_050, BROKER, LEADER),
                    (in, _) -> PopCodec.pop(in),
                    both(Pop::group, Pop::topic, SUB)),
            command(
                    to("NOTIFICATION", 200_054, BROKER, LEADER),
                    (in, _) -> PopCodec.notification(in),
                    both(Notification::group, Notification::topic, SUB)),
            command(
                    to("ACK_MESSAGE", 200_051, BROKER, LEADER),
                    (in, _) -> PopCodec.acknowledge(in),
                    both(Acknowledge::group, Acknowledge::topic, SUB)),
            command(
                    to("BATCH_ACK_MESSAGE", 200_151, BROKER, LEADER),
                    (_, body) -> new AcknowledgeBatch(BatchAck.fromJson(Json.read(body))),
                    (acks, _) -> acks.batch().entries().stream()
                            .flatMap(entry -> toBoth(entry.group(), entry.topic(), SUB).stream())
                            .distinct()
                            .toList()),
            command(
                    to("CHANGE_MESSAGE_INVISIBLETIME", 200_053, BROKER, LEADER),
                    (in, _) -> PopCodec.changeInvisibleTime(in),
                    both(ChangeInvisibleTime::group, ChangeInvisibleTime::topic, SUB)));

    private static List<RequiredAccess> publish(Send send, Resource cluster) {
        return List.of(publish(send.topic()));
    }

    /// Who consumes a group may put its messages back into the group's retry topic.
    private static RequiredAccess publish(String topic) {
        return toTopic(topic, Names.isRetryTopic(topic) ? SUB : PUB);
    }

    /// Can enter a node as a value, without a frame. `RequestEncoder` makes one if it has to be forwarded.
    sealed interface Encodable extends Request
            permits OperatorRequest,
                    Send,
                    EndTransaction,
                    RecallMessage,
                    Pop,
                    Notification,
                    Acknowledge,
                    AcknowledgeBatch,
                    ChangeInvisibleTime,
                    SendBack,
                    ConsumerRequest.SendHeartbeat,
                    EditRequest,
                    CatalogRequest.RouteOfTopic {}

    /// Has a view of the frame's body.
    interface WithBody extends Request {
        /// The same request with the body in another place, to keep it longer than the frame.
        Request withBody(MemorySegment other);
    }

    /// Names a message by its place in the log: whose that is, is known only once it is found.
    interface OfMessage extends Request {
        /// -1 if it names none.
        long physicalOffset();

        /// One of these must be allowed on the message's topic.
        Set<Action> onTopic();
    }

    /// `queueId` below 0 lets the broker choose. `isBatch`: the body holds several (`BatchBody`).
    record Send(
            String producerGroup,
            String topic,
            String defaultTopic,
            int defaultTopicQueues,
            int queueId,
            int sysFlag,
            long bornTimestamp,
            int flag,
            MessageProperties properties,
            int reconsumeTimes,
            OptionalInt maxReconsumeTimes,
            boolean isBatch,
            MemorySegment body)
            implements WithBody, Encodable {
        @Override
        public Send withBody(MemorySegment other) {
            return new Send(
                    producerGroup,
                    topic,
                    defaultTopic,
                    defaultTopicQueues,
                    queueId,
                    sysFlag,
                    bornTimestamp,
                    flag,
                    properties,
                    reconsumeTimes,
                    maxReconsumeTimes,
                    isBatch,
                    other);
        }
    }

    /// The reply to a request message (RocketMQ: `ReplyMessageProcessor`).
    record SendReply(Send message) implements WithBody {
        @Override
        public SendReply withBody(MemorySegment other) {
            return new SendReply(message.withBody(other));
        }
    }

    record RecallMessage(String topic, String recallHandle) implements Encodable {}

    /// `outcome` is a transaction type of `MessageSysFlag`; 0 is unknown.
    record EndTransaction(
            Optional<String> topic,
            String producerGroup,
            long halfQueueOffset,
            long physicalOffset,
            int outcome,
            String messageId)
            implements OfMessage, Encodable {
        @Override
        public Set<Action> onTopic() {
            return Set.of(PUB);
        }
    }

    /// `sysFlag` is read with `PullSysFlag`; `suspendMillis` counts only if it says so, and so does
    /// `commitOffset` unless it is negative.
    record Pull(
            String group,
            String topic,
            int queueId,
            long queueOffset,
            int maxMessages,
            int maxBytes,
            int sysFlag,
            long commitOffset,
            long suspendMillis,
            Optional<String> expression,
            String expressionType,
            long subscriptionVersion)
            implements Request {
        /// The same, but it commits nothing.
        public Pull withoutProgress() {
            return new Pull(
                    group,
                    topic,
                    queueId,
                    queueOffset,
                    maxMessages,
                    maxBytes,
                    sysFlag,
                    -1,
                    suspendMillis,
                    expression,
                    expressionType,
                    subscriptionVersion);
        }
    }

    /// `queueId` below 0 takes from all queues. `fromEnd`: where a group without progress begins in a queue
    /// whose first messages are gone.
    record Pop(
            String group,
            String topic,
            int queueId,
            int maxMessages,
            long invisibleMillis,
            long pollMillis,
            boolean fromEnd,
            Subscription wanted,
            boolean ordered,
            String attemptId)
            implements Encodable {
        public Pop inOrder() {
            return new Pop(
                    group, topic, queueId, maxMessages, invisibleMillis, pollMillis, fromEnd, wanted, true, attemptId);
        }

        /// With the polling time that is left.
        public Pop after(long waitedMillis) {
            long left = Math.max(0, pollMillis - waitedMillis);
            return new Pop(
                    group, topic, queueId, maxMessages, invisibleMillis, left, fromEnd, wanted, ordered, attemptId);
        }
    }

    /// Is there something to pop? Answered when there is, or when `pollMillis` are over.
    record Notification(String group, String topic, int queueId, long pollMillis, boolean ordered, String attemptId)
            implements Encodable {}

    /// `handle` is empty if the client sent none that can be read.
    record Acknowledge(String group, String topic, int queueId, long queueOffset, Optional<ReceiptHandle> handle)
            implements Encodable {}

    record AcknowledgeBatch(BatchAck batch) implements Encodable {}

    /// `keepsHandle`: only the time changes, as for a consumer that is still at work.
    /// `isUntried`: nobody has tried the message, so its next delivery counts as this one.
    record ChangeInvisibleTime(
            String group,
            String topic,
            int queueId,
            long queueOffset,
            Optional<ReceiptHandle> handle,
            long invisibleMillis,
            boolean keepsHandle,
            boolean isUntried)
            implements Encodable {}

    /// A negative `delayLevel` sends the message directly to the dead-letter queue.
    record SendBack(
            long physicalOffset,
            String group,
            int delayLevel,
            Optional<String> originTopic,
            OptionalInt maxReconsumeTimes)
            implements OfMessage, Encodable {
        @Override
        public Set<Action> onTopic() {
            return Set.of(SUB);
        }
    }
}
