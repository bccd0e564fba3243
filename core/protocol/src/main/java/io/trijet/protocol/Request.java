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
import java.util.stream.Stream;

/// A decoded request from a client or tool: one record per command, with typed and validated fields. This interface has
/// the requests that carry messages or refer to individual ones; the others are in subinterfaces such as
/// `ConsumerRequest`, `CatalogRequest` and `AdminRequest`.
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
            // A reply goes to a client that requested it, so any user may send one.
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
                    (acks, _) -> acknowledge(acks.batch())),
            command(
                    to("CONFIRM_OFFERS", 4090, BROKER, LEADER),
                    (in, body) -> new ConfirmOffers(BatchAck.fromJson(Json.read(body)), in.number("invisibleTime")),
                    (confirm, _) -> acknowledge(confirm.batch())),
            command(
                    to("CHANGE_MESSAGE_INVISIBLETIME", 200_053, BROKER, LEADER),
                    (in, _) -> PopCodec.changeInvisibleTime(in),
                    both(ChangeInvisibleTime::group, ChangeInvisibleTime::topic, SUB)));

    private static List<RequiredAccess> publish(Send send, Resource cluster) {
        return List.of(publish(send.topic()));
    }

    /// Lists each topic and group once. It compares names, because a hash set is slow for colliding keys unless
    /// they are `Comparable`.
    private static List<RequiredAccess> acknowledge(BatchAck batch) {
        var topics = batch.entries().stream().map(BatchAck.Entry::topic).distinct();
        var groups = batch.entries().stream().map(BatchAck.Entry::group).distinct();
        return Stream.concat(topics.map(name -> toTopic(name, SUB)), groups.map(name -> toGroup(name, SUB)))
                .toList();
    }

    /// Returns the permission needed to send to a topic. A group's consumers may send to its retry topic.
    private static RequiredAccess publish(String topic) {
        return toTopic(topic, Names.isRetryTopic(topic) ? SUB : PUB);
    }

    /// A request that can be submitted inside a node without a frame. `RequestEncoder` creates the frame if the
    /// request has to be forwarded.
    sealed interface Encodable extends Request
            permits OperatorRequest,
                    Send,
                    EndTransaction,
                    RecallMessage,
                    Pop,
                    Notification,
                    Acknowledge,
                    AcknowledgeBatch,
                    ConfirmOffers,
                    ChangeInvisibleTime,
                    SendBack,
                    ConsumerRequest.SendHeartbeat,
                    EditRequest,
                    CatalogRequest.RouteOfTopic {}

    /// A request that holds a view of its frame's body.
    interface WithBody extends Request {
        /// Returns this request with the given copy of its body, so that it can outlive the frame.
        Request withBody(MemorySegment other);
    }

    /// A request that identifies a message by its physical offset. The topic to authorize is known only once the
    /// message has been read.
    interface OfMessage extends Request {
        /// Returns the message's physical offset, or -1 if the request identifies no message.
        long physicalOffset();

        /// Returns the actions of which at least one must be allowed on the message's topic.
        Set<Action> onTopic();
    }

    /// Sends a message or, with `isBatch`, a `BatchBody` of several. A negative `queueId` lets the broker choose
    /// the queue.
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

    /// Commits or rolls back a transaction. `outcome` is a transaction type of `MessageSysFlag`; 0 means unknown.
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

    /// Pulls messages from a queue. `suspendMillis` and `commitOffset` apply only if their `PullSysFlag` bits are
    /// set in `sysFlag`. A negative `commitOffset` is ignored.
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
        /// Returns a copy that commits no offset.
        public Pull withoutOffsetCommit() {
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

    /// Pops messages from one queue, or from all queues if `queueId` is negative. With `fromEnd`, a new group
    /// starts at the end of a queue, unless the queue still has all its messages. With `isOffer`, the invisible
    /// time applies only once `ConfirmOffers` has followed.
    record Pop(
            String group,
            String topic,
            int queueId,
            int maxMessages,
            long invisibleMillis,
            long pollMillis,
            boolean fromEnd,
            Subscription subscription,
            boolean ordered,
            String attemptId,
            boolean isOffer)
            implements Encodable {
        public Pop inOrder() {
            return new Pop(
                    group,
                    topic,
                    queueId,
                    maxMessages,
                    invisibleMillis,
                    pollMillis,
                    fromEnd,
                    subscription,
                    true,
                    attemptId,
                    isOffer);
        }

        /// Returns a copy whose polling time is reduced by `waitedMillis`.
        public Pop after(long waitedMillis) {
            long left = Math.max(0, pollMillis - waitedMillis);
            return new Pop(
                    group,
                    topic,
                    queueId,
                    maxMessages,
                    invisibleMillis,
                    left,
                    fromEnd,
                    subscription,
                    ordered,
                    attemptId,
                    isOffer);
        }
    }

    /// A long poll that completes when there are messages to pop, or after `pollMillis`.
    record Notification(String group, String topic, int queueId, long pollMillis, boolean ordered, String attemptId)
            implements Encodable {}

    /// Acknowledges a popped message. `handle` is empty if the client's receipt handle cannot be parsed.
    record Acknowledge(String group, String topic, int queueId, long queueOffset, Optional<ReceiptHandle> handle)
            implements Encodable {}

    record AcknowledgeBatch(BatchAck batch) implements Encodable {}

    /// Reports that offered messages were sent to their consumer, so that they stay invisible for `invisibleMillis`
    /// from the time of their pop.
    record ConfirmOffers(BatchAck batch, long invisibleMillis) implements Encodable {}

    /// Changes a popped message's invisible time. With `keepsHandle`, its receipt handle stays valid, as needed by
    /// a consumer that is still processing it. With `isUntried`, no consumer has processed the message, so this
    /// delivery does not count as an attempt.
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

    /// Returns a message to the broker for a retry. A negative `delayLevel` sends it directly to the dead-letter
    /// queue.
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
