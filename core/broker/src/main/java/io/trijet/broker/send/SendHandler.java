// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.SendRules.Decision;
import io.trijet.broker.topic.TopicCreator;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Meter;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.message.MalformedMessageException;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.RecallHandle;
import io.trijet.protocol.message.UniqueIds;
import io.trijet.protocol.message.WireHost;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.LevelTooLow;
import io.trijet.replication.site.NoSecondZone;
import io.trijet.replication.site.NodeSite;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.index.IndexAdmission;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.log.DiskMonitor;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.statistics.TrafficCounters;
import io.trijet.shard.statistics.TrafficStatistics;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Handles sends and messages that consumers send back: validates them, appends each as one record, and responds when
/// the record is committed.
///
/// Owned by the shard's lane. Besides its bytes, a send allocates a draft, its properties with the broker's added, its
/// stored location, and the pending response.
public final class SendHandler implements Feature {
    /// The bytes that a delayed or half message can gain besides its topic's name: a count of transaction checks,
    /// and the longer address of another leader.
    private static final int GROWTH_BYTES = 64;

    /// The shard components used to validate and count sends.
    public record Parts(
            ShardLeadership leadership,
            DiskMonitor disk,
            PendingTransactions transactions,
            Timers timers,
            BrokerTopics topics,
            SubscriptionGroups groups,
            FeatureLevel level,
            TrafficCounters traffic,
            NodeSite site,
            IndexAdmission indexes,
            RedriveGuard redrives) {}

    private final ShardContext context;
    private final Parts parts;
    private final MessageWriter writer;
    private final BrokerTopics topics;
    private final TopicCreator topicCreator;
    private final BrokerProperties brokerProperties;
    private final MessageDrafts messages;
    private final SubscriptionGroups groups;
    private final Limits limits;
    private final TrafficCounters traffic;
    private final Meter meter;
    private final RejectedSends rejected;
    private final Timers timers;
    private final Predicate<String> isConsumedInOrder;
    private final FeatureLevel level;
    private int turn;

    /// An incoming send. If a consumer is sending the message back for retry, `bornHost` is the original producer's
    /// address; otherwise it is null.
    private record Arrival(
            Request.Send send, Exchange exchange, @Nullable WireHost bornHost) {
        boolean isSentBack() {
            return bornHost != null;
        }

        boolean isOneWay() {
            return exchange.request().isOneWay();
        }

        /// Returns true if a consumer commits past the original message unless it gets an error. It repeats
        /// that commit at the next leader, so the retry must be committed first. The Java client falls back
        /// to a plain send, and ignores its status. A version 5 session likewise repeats its acknowledgement.
        /// `StrayRetries` also waits for the commit, because its original can be in another shard's log.
        boolean mustBeCommitted() {
            var submission = exchange.request().submission();
            boolean isOwnSendBack =
                    isSentBack() && submission != null && submission.principal().isEmpty();
            return Names.isRetryTopic(send.topic()) && !isOwnSendBack && !RedriveGuard.isRedrive(send);
        }
    }

    /// Creates a handler. `isConsumedInOrder` tests whether the named consumer group consumes in order.
    public SendHandler(
            ShardContext context,
            Parts parts,
            MessageWriter writer,
            TopicCreator topicCreator,
            Predicate<String> isConsumedInOrder) {
        this.context = context;
        this.parts = parts;
        this.writer = writer;
        this.topicCreator = topicCreator;
        this.isConsumedInOrder = isConsumedInOrder;
        var config = context.config();
        topics = parts.topics;
        groups = parts.groups;
        brokerProperties = new BrokerProperties(
                config.cluster(),
                new UniqueIds(
                        WireHost.of(config.own().broker()),
                        context.environment().randomness()),
                context.clock(),
                context.lane());
        limits = config.settings().protocol();
        traffic = parts.traffic;
        meter = context.meter();
        rejected = new RejectedSends(meter);
        timers = parts.timers;
        messages = new MessageDrafts(brokerProperties, limits, timers.clock());
        level = parts.level;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(Request.Send.class, (send, exchange) -> take(new Arrival(send, exchange, null)));
    }

    @Override
    public void describe(NodeView.Builder view) {
        rejected.describe(view);
    }

    /// Returns the reason why this shard cannot store the send now, or null.
    private @Nullable String rejection(Arrival arrival) {
        if (!parts.leadership.isHere()) return parts.leadership.rejection();
        // The consumer repeats a failed request every few seconds, and each would store another copy.
        if (arrival.mustBeCommitted() && parts.leadership.lacksReplica())
            return "a retry cannot be stored while no slave is in sync; try again";
        var full = parts.disk.rejection(0);
        return full != null || !parts.site.needsTwoZones() || parts.leadership.waivesZones()
                ? (full == null ? null : full.remark())
                : parts.site
                        .rejection(context::hasReplicaOn)
                        .map(NoSecondZone::message)
                        .orElse(null);
    }

    /// Handles a message that a consumer could not process, as a send to its group's retry topic.
    public void sendBack(Request.Send send, WireHost bornHost, Exchange exchange) {
        take(new Arrival(send, exchange, bornHost));
    }

    private void take(Arrival arrival) {
        switch (SendRules.decide(arrival.send, factsFor(arrival))) {
            case Decision.Reject(int code, var why, var reason) -> reject(arrival, code, why, reason);
            case Decision.Accept accept
            when accept.isNew() && !topicCreator.isHere(accept.topic().name()) -> createTopic(arrival, accept.topic());
            case Decision.Accept accept when RedriveGuard.isRedrive(arrival.send) -> redrive(arrival, accept);
            case Decision.Accept accept -> accept(arrival, accept);
        }
    }

    private void redrive(Arrival arrival, Decision.Accept accept) {
        try {
            parts.redrives
                    .rejection(arrival.send, arrival.exchange)
                    .ifPresentOrElse(arrival.exchange::answer, () -> accept(arrival, accept));
        } catch (ColdReadException cold) {
            var kept = withOwnBody(arrival);
            arrival.exchange.steps().retaining(kept.send.body()::byteSize).load(cold, () -> take(kept));
        }
    }

    /// Creates the topic, and then validates the send again.
    private void createTopic(Arrival arrival, TopicConfig topic) {
        var kept = withOwnBody(arrival);
        topicCreator.create(topic, kept.send.body().byteSize(), arrival.exchange, () -> take(kept));
    }

    private static Arrival withOwnBody(Arrival arrival) {
        return new Arrival(
                arrival.send.withBody(HeapBytes.copyOf(arrival.send.body())), arrival.exchange, arrival.bornHost);
    }

    private SendRules.Facts factsFor(Arrival arrival) {
        var send = arrival.send;
        var topic = topics.find(send.topic());
        boolean isRetry = Names.isRetryTopic(send.topic());
        var group = isRetry ? Names.groupOf(send.topic()).orElseThrow() : null;
        // An operator's redrive of a dead letter does not imply that the consumer group exists.
        boolean isGroupMissing = group != null && RedriveGuard.isRedrive(send) && !groups.exists(group);
        var settings = context.config().settings();
        return new SendRules.Facts(
                rejection(arrival),
                topic,
                topic == null ? topics.find(send.defaultTopic()) : null,
                group == null || isGroupMissing ? null : groups.find(group),
                group == null ? null : topics.find(Names.deadLetterTopic(group)),
                group != null && groups.isKnown(group),
                group != null && !arrival.isSentBack() && isConsumedInOrder.test(group),
                topic == null && settings.creation().topics() && topicCreator.mayCreate(send.topic()),
                topics.createdCount() < settings.limits().count(Limit.MAX_TOPICS),
                settings.limits().count(Limit.MAX_QUEUES_PER_TOPIC),
                limits,
                timers.limits(),
                timers.index().pendingCount(),
                settings.limits().count(Limit.MAX_DELAYED_MESSAGES),
                level.rejection("delayed and transactional messages")
                        .map(LevelTooLow::message)
                        .orElse(null),
                timers.clock().wallMillis());
    }

    /// Returns the reason why there is no room for another half message, or null. Without a slave, nothing is
    /// indexed and no send waits, so the limit on sends in flight does not bound the unindexed half messages.
    private @Nullable String halfRejection() {
        if (!parts.transactions.hasRoom()) return parts.transactions.reject();
        if (!parts.leadership.lacksReplica()) return null;
        long unindexedCount =
                writer.nextOffset(HalfMessages.QUEUE) - parts.indexes.queues().maxOffset(HalfMessages.QUEUE);
        return parts.transactions.hasRoomAfter(unindexedCount)
                ? null
                : unindexedCount + " half messages are waiting for a slave, and no more fit: start the missing nodes";
    }

    private void accept(Arrival arrival, Decision.Accept accept) {
        var noRoom = SendRules.isHalf(arrival.send) ? halfRejection() : null;
        if (noRoom != null) {
            reject(arrival, ResponseCode.SYSTEM_BUSY, noRoom, RejectedSends.Reason.TRANSACTIONAL);
            return;
        }
        // Retries are exempt: a rejected retry would stay with its consumer and block the queue.
        if (accept.schedule().isPresent() && !Names.isRetryTopic(arrival.send.topic())) {
            var full = parts.disk.delayed().rejection();
            if (full.isPresent()) {
                reject(arrival, full.get().code(), String.valueOf(full.get().remark()), RejectedSends.Reason.DELAYED);
                return;
            }
        }
        int queueId = accept.queueId() < 0 ? nextTurn(accept.topic()) : accept.queueId();
        var bornHost =
                arrival.bornHost == null ? brokerProperties.bornHost(arrival.exchange.connection()) : arrival.bornHost;
        try {
            var drafts = messages.of(arrival.send, bornHost, accept, queueId);
            if (isDeadLetter(arrival, accept)) drafts = List.of(fittedDeadLetter(drafts.getFirst()));
            append(arrival, accept, queueId, drafts);
        } catch (MessageDrafts.IllegalMessageException e) {
            reject(
                    arrival,
                    ResponseCode.MESSAGE_ILLEGAL,
                    e.illegal().why(),
                    e.illegal().reason());
        } catch (MalformedMessageException e) {
            var why = String.valueOf(e.getMessage());
            reject(arrival, ResponseCode.MESSAGE_ILLEGAL, why, RejectedSends.Reason.OTHER);
        }
    }

    private static boolean isDeadLetter(Arrival arrival, Decision.Accept accept) {
        return Names.isRetryTopic(arrival.send.topic())
                && Names.isDeadLetterTopic(accept.topic().name());
    }

    /// Omits informational properties if the dead letter would exceed a record. It keeps the topic that a redrive
    /// needs.
    private MessageDraft fittedDeadLetter(MessageDraft letter) {
        return writer.fitted(writer.fittedWithout(
                letter,
                PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID,
                PropertyNames.DEAD_LETTER_ORIGIN_TOPIC,
                PropertyNames.ORIGIN_MESSAGE_ID));
    }

    /// Returns the maximum size of a send in the log. A message that waits in a system topic must leave room to
    /// grow, because the record that ends its wait cannot be rejected.
    private int maxPayloadBytes(String destination, MessageDraft stored) {
        boolean waits = !stored.topic().equals(destination);
        return writer.maxPayloadBytes() - (waits ? destination.length() + GROWTH_BYTES : 0);
    }

    private void append(Arrival arrival, Decision.Accept accept, int queueId, List<MessageDraft> drafts) {
        long bytes = writer.payloadBytes(drafts);
        int maxBytes = maxPayloadBytes(accept.topic().name(), drafts.getFirst());
        if (bytes > maxBytes) {
            reject(
                    arrival,
                    ResponseCode.MESSAGE_ILLEGAL,
                    "the send needs " + bytes + " bytes in the log; the maximum is " + maxBytes,
                    RejectedSends.Reason.TOO_LARGE);
            return;
        }
        var full = writer.rejection((int) bytes);
        if (full == null && accept.isNew()) {
            var fault = topicCreator.createHere(accept.topic());
            if (fault.isPresent()) {
                reject(arrival, ResponseCode.SYSTEM_BUSY, fault.get(), RejectedSends.Reason.OTHER);
                return;
            }
            meter.add(BrokerMetric.TOPICS_CREATED_BY_SENDS, 1);
        }
        // This check comes last, because it reserves memory that a later rejection would not release.
        if (full == null && !Names.isRetryTopic(arrival.send.topic()))
            full = parts.indexes.rejection(new QueueKey(accept.topic().name(), queueId), drafts, bytes);
        if (full != null) {
            if (!arrival.isSentBack()) rejected.addFull(arrival.isOneWay());
            arrival.exchange.answer(full);
            return;
        }
        var queue = new QueueKey(drafts.getFirst().topic(), drafts.getFirst().queueId());
        Function<MessageWriter.Stored, AppendListener> waiter = stored -> {
            var answer = arrival.isSentBack()
                    ? sentBackAnswer(arrival.exchange)
                    : answer(arrival.exchange, accept, queueId, drafts, stored);
            if (arrival.mustBeCommitted()) answer = onlyIfCommitted(arrival.exchange, answer);
            return accept.isNew() ? writer.untilServed(answer) : answer;
        };
        boolean isRedrive = RedriveGuard.isRedrive(arrival.send);
        if (isRedrive && level.current() >= FeatureLevel.ACCOUNTS) {
            var copy = writer.append(queue, drafts, (int) bytes, AppendListener.NOBODY);
            var mark = List.of(RedriveMark.of(drafts.getFirst(), copy.physicalOffset(0)));
            writer.append(RedriveMark.QUEUE, mark, (int) writer.payloadBytes(mark), waiter.apply(copy));
        } else {
            writer.appendReporting(queue, drafts, (int) bytes, waiter);
        }
        if (isRedrive) parts.redrives.appended(arrival.send);
        count(arrival, accept, drafts, bytes);
    }

    /// Wraps `answer` so that a retry that only this node has stored gets an error.
    private static AppendListener onlyIfCommitted(Exchange exchange, AppendListener answer) {
        return outcome -> exchange.endCommitted(
                outcome, "leadership was lost while a retry was being stored", () -> answer.reported(outcome));
    }

    /// Returns a listener that acknowledges a send-back, even if flushing or replicating the copy times
    /// out. This is enough for the leader's own send-back, whose acknowledgement follows in the same log: if the
    /// copy is lost, so is that.
    private static AppendListener sentBackAnswer(Exchange exchange) {
        return outcome -> exchange.endStored(
                outcome,
                "leadership was lost while a message was being sent back",
                () -> exchange.answer(Response.ok()));
    }

    private AppendListener answer(
            Exchange exchange,
            Decision.Accept accept,
            int queueId,
            List<MessageDraft> drafts,
            MessageWriter.Stored stored) {
        // A batch has no transaction id.
        var transactionId = drafts.size() == 1
                ? drafts.getFirst().properties().get(PropertyNames.UNIQUE_KEY).orElse(null)
                : null;
        return new SendAnswer(exchange, queueId, stored, transactionId, recallHandle(accept, drafts.getFirst()));
    }

    private void count(Arrival arrival, Decision.Accept accept, List<MessageDraft> drafts, long bytes) {
        var topic = arrival.send.topic();
        boolean isDead = isDeadLetter(arrival, accept);
        if (isDead) meter.add(BrokerMetric.MESSAGES_DEAD, 1);
        if (accept.schedule().isPresent()) meter.add(BrokerMetric.DELAYED_SCHEDULED, 1);
        if (arrival.isSentBack()) {
            if (!isDead) meter.add(BrokerMetric.MESSAGES_SENT_BACK, 1);
            traffic.sentBack(Names.groupOf(topic).orElseThrow(), drafts.getFirst(), bytes);
            return;
        }
        traffic.in(drafts.getFirst().topic(), drafts.size(), bytes);
        var user = arrival.exchange.request().user();
        var sender = user == null ? arrival.send.producerGroup() : user;
        traffic.sentBy(
                new TrafficStatistics.Producer(
                        topic, sender, arrival.exchange.request().remote().host()),
                drafts.size(),
                bytes);
        meter.add(BrokerMetric.MESSAGES_IN, drafts.size());
        meter.add(BrokerMetric.MESSAGE_BYTES_IN, bytes);
    }

    /// Returns the recall handle, or null. As in RocketMQ, only a message with its own delivery time can be
    /// recalled, not one with a delay level.
    private @Nullable String recallHandle(Decision.Accept accept, MessageDraft draft) {
        if (accept.schedule().isEmpty() || accept.schedule().get().level() > 0) return null;
        var key = draft.properties().get(PropertyNames.UNIQUE_KEY).orElse("");
        return new RecallHandle(
                        accept.topic().name(),
                        context.name(),
                        accept.schedule().get().dueMillis(),
                        key)
                .encode();
    }

    private int nextTurn(TopicConfig topic) {
        turn = turn == Integer.MAX_VALUE ? 0 : turn + 1;
        return turn % topic.writeQueues();
    }

    private void reject(Arrival arrival, int code, String why, RejectedSends.Reason reason) {
        if (!arrival.isSentBack()) rejected.add(reason, arrival.isOneWay());
        arrival.exchange.reject(code, why);
    }
}
