// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.SendRules.Decision;
import io.trijet.broker.topic.TopicCreator;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Request;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.message.EncodedMessages;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.statistics.TrafficCounters;
import io.trijet.shard.statistics.TrafficStatistics;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Stores accepted sends: chooses their queue, has their topic created, appends their messages, and counts them.
///
/// Owned by the shard's lane.
final class SendWriter {
    private final ShardContext context;
    private final MessageWriter writer;
    private final TopicCreator topicCreator;
    private final TrafficCounters traffic;
    private final Meter meter;
    private int turn;

    SendWriter(ShardContext context, MessageWriter writer, TopicCreator topicCreator, TrafficCounters traffic) {
        this.context = context;
        this.writer = writer;
        this.topicCreator = topicCreator;
        this.traffic = traffic;
        meter = context.meter();
    }

    /// Returns whether the send must wait until the first shard has created its topic.
    boolean awaitsTopic(Decision.Accept accept) {
        return accept.isNew() && !topicCreator.isHere(accept.topic().name());
    }

    /// Has the topic created, and then passes a copy of the send to `again`, which must validate it anew.
    void createTopic(Request.Send send, Decision.Accept accept, Exchange exchange, Consumer<Request.Send> again) {
        var kept = withOwnBody(send);
        topicCreator.create(accept.topic(), kept.body().byteSize(), exchange, () -> again.accept(kept));
    }

    /// Returns a send whose body stays valid after the handler's call.
    static Request.Send withOwnBody(Request.Send send) {
        return send.withBody(HeapBytes.copyOf(send.body()));
    }

    /// Returns the queue that the sender named, or else the writable ones in turn.
    int chooseQueue(Decision.Accept accept) {
        if (accept.queueId() >= 0) return accept.queueId();
        turn = turn == Integer.MAX_VALUE ? 0 : turn + 1;
        return turn % accept.topic().writeQueues();
    }

    AcceptedSend accepted(Decision.Accept accept, int queueId, List<MessageDraft> drafts) {
        return new AcceptedSend(accept, queueId, drafts.getFirst(), drafts.size(), writer.payloadBytes(drafts));
    }

    /// Appends the messages as one record. The listener that `answer` returns is notified of its outcome.
    void append(AcceptedSend send, List<MessageDraft> drafts, Function<MessageWriter.Stored, AppendListener> answer) {
        writer.appendReporting(send.storedIn(), drafts, (int) send.bytes(), onceTopicIsKnown(send, answer));
    }

    /// Like the other `append`, for the messages of a large batch.
    void append(AcceptedSend send, EncodedMessages messages, Function<MessageWriter.Stored, AppendListener> answer) {
        writer.appendEncoded(send.storedIn(), messages, onceTopicIsKnown(send, answer));
    }

    /// Appends a redriven copy and, after it, its `RedriveMark`. The listener is notified of the mark's outcome.
    void appendMarked(AcceptedSend send, Function<MessageWriter.Stored, AppendListener> answer) {
        var copy = writer.append(send.storedIn(), List.of(send.message()), (int) send.bytes(), AppendListener.NOBODY);
        var mark = List.of(RedriveMark.of(send.message(), copy.physicalOffset(0)));
        var listener = onceTopicIsKnown(send, answer).apply(copy);
        writer.append(RedriveMark.QUEUE, mark, (int) writer.payloadBytes(mark), listener);
    }

    /// Delays the response to a send that has created its topic until every live node serves that topic.
    private Function<MessageWriter.Stored, AppendListener> onceTopicIsKnown(
            AcceptedSend send, Function<MessageWriter.Stored, AppendListener> answer) {
        return send.accept().isNew() ? answer.andThen(writer::untilServed) : answer;
    }

    EncodedMessages encodeAhead() {
        return writer.encodeAhead();
    }

    SendAnswer answer(Exchange exchange, AcceptedSend send, MessageWriter.Stored stored) {
        return new SendAnswer(exchange, send, stored, context.name());
    }

    /// Counts a stored send as its producer's traffic.
    void count(Request.Send request, AcceptedSend send, Exchange exchange) {
        int count = send.count();
        if (send.accept().schedule().isPresent()) meter.add(BrokerMetric.DELAYED_SCHEDULED, 1);
        traffic.in(send.message().topic(), count, send.bytes());
        var user = exchange.request().user();
        var sender = user == null ? request.producerGroup() : user;
        var host = exchange.request().remote().host();
        traffic.sentBy(new TrafficStatistics.Producer(request.topic(), sender, host), count, send.bytes());
        meter.add(BrokerMetric.MESSAGES_IN, count);
        meter.add(BrokerMetric.MESSAGE_BYTES_IN, send.bytes());
    }

    /// Counts a message that a consumer of the group has sent back.
    void countSentBack(String group, AcceptedSend send) {
        if (send.accept().schedule().isPresent()) meter.add(BrokerMetric.DELAYED_SCHEDULED, 1);
        traffic.sentBack(group, send.message(), send.bytes());
    }
}
