// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.util.concurrent.EventExecutor;
import io.trijet.entrance.grpc.BrokerCalls.Question;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.FilterType;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.ReceiveMessageRequest;
import io.trijet.grpc.wire.Status;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Calls of consumers that want messages. Any thread.
///
/// A push consumer asks each broker name by itself, all at once, and waits there. A simple consumer asks one after the
/// other: it gets what its topic has at any of them.
final class Receiving {
    /// What a push consumer gets is its own for so long. If a node dies with the answer, it comes again after that.
    static final long GIVEN_MILLIS = 20_000;

    private static final long SHORTEST_MILLIS = 10_000;
    private static final long LONGEST_MILLIS = 12 * 3_600_000L;
    private static final long LONGEST_POLL_MILLIS = 20_000;

    /// Answer to a consumer: no messages, and why, or some.
    record Received(Status status, List<Message> messages) {}

    /// Request of a consumer: until when it waits for messages, and how long these are then its own.
    record Wish(ReceiveMessageRequest request, Caller caller, long invisibleMillis, long endNanos) {
        String group() {
            return request.getGroup().getName();
        }

        String topic() {
            return request.getMessageQueue().getTopic().getName();
        }

        /// Which broker name the consumer asks.
        String broker() {
            return request.getMessageQueue().getBroker().getName();
        }

        long leftNanos() {
            return Math.max(0, endNanos - System.nanoTime());
        }

        private Question pop(String broker, long pollNanos) {
            var filter = request.getFilterExpression();
            var fields = Fields.builder()
                    .add("consumerGroup", group())
                    .add("topic", topic())
                    .add("queueId", -1)
                    .add("maxMsgNums", request.getBatchSize())
                    .add("invisibleTime", invisibleMillis)
                    .add("pollTime", TimeUnit.NANOSECONDS.toMillis(pollNanos))
                    .add("bornTime", 0)
                    .add("initMode", 1)
                    .add("expType", filter.getType() == FilterType.SQL ? "SQL92" : "TAG")
                    .add("exp", filter.getExpression().isEmpty() ? "*" : filter.getExpression())
                    .add("order", false)
                    .add("attemptId", request.getAttemptId())
                    .add("bname", broker)
                    .build();
            return new Question(RequestCode.POP_MESSAGE, fields, Response.NO_BODY);
        }
    }

    private final BrokerCalls broker;
    private final Renewals renewals;
    private final TopicWatches watches;
    private final EventExecutor timer;

    Receiving(BrokerCalls broker, Sessions sessions, EventExecutor timer) {
        this.broker = broker;
        renewals = sessions.renewals();
        this.timer = timer;
        watches = new TopicWatches(broker, timer);
    }

    void receive(ReceiveMessageRequest request, Caller caller, Consumer<Received> reply) {
        long invisible = request.getAutoRenew()
                ? renewals.givenMillis(request.getGroup().getName())
                : Times.millis(request.getInvisibleDuration());
        if (invisible < SHORTEST_MILLIS || invisible > LONGEST_MILLIS) {
            boolean isSmall = invisible < SHORTEST_MILLIS;
            reply.accept(refuse(
                    Code.ILLEGAL_INVISIBLE_TIME,
                    "the invisibleTime is too "
                            + (isSmall ? "small. min is " + SHORTEST_MILLIS : "large. max is " + LONGEST_MILLIS)));
            return;
        }
        long wished =
                request.hasLongPollingTimeout() ? Times.millis(request.getLongPollingTimeout()) : LONGEST_POLL_MILLIS;
        long poll = Math.clamp(wished, 0, Math.min(LONGEST_POLL_MILLIS, Math.max(0, caller.leftMillis())));
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(poll);
        var wish = new Wish(request, caller, invisible, end);
        if (request.getAutoRenew()) {
            renewals.asked(caller, wish.group(), wish.topic(), wish.broker());
            waitThere(wish, reply);
        } else new RovingReceive(wish, this, watches, timer, reply).begin();
    }

    private static Received refuse(Code code, String why) {
        return new Received(Replies.status(code, why), List.of());
    }

    static Received nothing() {
        return refuse(Code.MESSAGE_NOT_FOUND, "no new message");
    }

    static boolean isNothing(Optional<Frame> answer) {
        return answer.isPresent() && answer.get().code() == ResponseCode.POLLING_TIMEOUT;
    }

    static boolean hasMessages(Optional<Frame> answer) {
        return answer.isPresent() && answer.get().code() == ResponseCode.SUCCESS;
    }

    /// Asks again while there is nothing: a node that only passes the question on answers it sooner than the client
    /// wants.
    private void waitThere(Wish wish, Consumer<Received> reply) {
        pop(wish, wish.broker(), wish.leftNanos(), answer -> {
            if (isNothing(answer) && !wish.caller.isGone() && wish.leftNanos() > 0) waitThere(wish, reply);
            else reply.accept(received(wish, wish.broker(), answer));
        });
    }

    /// Takes messages of one broker name, and waits there for so long if it has none.
    void pop(Wish wish, String brokerName, long pollNanos, Consumer<Optional<Frame>> whenKnown) {
        broker.ask(wish.caller, brokerName, wish.pop(brokerName, pollNanos), whenKnown);
    }

    Received received(Wish wish, String brokerName, Optional<Frame> answer) {
        if (isNothing(answer)) return nothing();
        if (!hasMessages(answer)) return new Received(Replies.of(answer), List.of());
        var frame = answer.orElseThrow();
        var messages = new ArrayList<Message>();
        var given = new ArrayList<Held>();
        var bodies = new PlainBodies();
        for (var stored : MessageCodec.decodeAll(frame.body())) {
            var held = held(wish, brokerName, frame, stored);
            var message = Messages.toClient(stored, wish.topic(), bodies);
            message.getSystemPropertiesBuilder().setReceiptHandle(held.handle().write());
            messages.add(message.build());
            given.add(held);
            if (wish.request.getAutoRenew()) renewals.hold(wish.caller, held);
        }
        wish.caller.whenCutOff(() -> given.forEach(held -> renewals.release(wish.caller, held)));
        return new Received(Replies.OK, messages);
    }

    /// The consumer has got other messages meanwhile: these are soon visible again.
    void giveBack(Wish wish, String brokerName, Frame popped) {
        for (var stored : MessageCodec.decodeAll(popped.body()))
            renewals.release(wish.caller, held(wish, brokerName, popped, stored));
    }

    private static Held held(Wish wish, String brokerName, Frame popped, StoredMessage stored) {
        var handle = new Handle(
                Long.parseLong(String.valueOf(popped.fields().get("popTime"))),
                Long.parseLong(String.valueOf(popped.fields().get("invisibleTime"))),
                brokerName,
                stored.queueId(),
                stored.queueOffset(),
                stored.physicalOffset());
        return new Held(wish.group(), wish.topic(), handle);
    }
}
