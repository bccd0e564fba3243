// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.RejectedSends.Reason;
import io.trijet.broker.send.SendRules.Decision;
import io.trijet.broker.topic.TopicCreator;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.LevelTooLow;
import io.trijet.replication.site.NodeSite;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Write;
import io.trijet.shard.index.IndexAdmission;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.log.DiskMonitor;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransactions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds out whether the shard can store a send now: its leadership, topics, limits and capacity.
///
/// Owned by the shard's lane.
public final class SendAdmission {
    /// The bytes that a delayed or half message can gain besides its topic's name: a count of transaction checks,
    /// and the longer address of another leader.
    private static final int GROWTH_BYTES = 64;

    /// The shard components whose state decides on a send.
    public record Parts(
            ShardLeadership leadership,
            DiskMonitor disk,
            PendingTransactions transactions,
            Timers timers,
            BrokerTopics topics,
            FeatureLevel level,
            NodeSite site,
            IndexAdmission indexes) {}

    private final ShardContext context;
    private final Parts parts;
    private final MessageWriter writer;
    private final TopicCreator topicCreator;

    SendAdmission(ShardContext context, Parts parts, MessageWriter writer, TopicCreator topicCreator) {
        this.context = context;
        this.parts = parts;
        this.writer = writer;
        this.topicCreator = topicCreator;
    }

    /// Collects what the rules need to decide on a send of the given kind.
    SendRules.Facts factsFor(Request.Send send, Write write) {
        var topics = parts.topics;
        var timers = parts.timers;
        var topic = topics.find(send.topic());
        var settings = context.config().settings();
        return new SendRules.Facts(
                unavailability(write),
                topic,
                topic == null ? topics.find(send.defaultTopic()) : null,
                topic == null && settings.creation().topics() && topicCreator.mayCreate(send.topic()),
                topics.createdCount() < settings.limits().count(Limit.MAX_TOPICS),
                settings.limits().count(Limit.MAX_QUEUES_PER_TOPIC),
                settings.protocol(),
                timers.limits(),
                timers.index().pendingCount(),
                settings.limits().count(Limit.MAX_DELAYED_MESSAGES),
                parts.level
                        .rejection("delayed and transactional messages")
                        .map(LevelTooLow::message)
                        .orElse(null),
                timers.clock().wallMillis());
    }

    private Decision.@Nullable Reject unavailability(Write write) {
        var leadership = parts.leadership;
        if (!leadership.isHere()) return unavailable(leadership.rejection());
        if (!leadership.admits(write))
            return unavailable("a retry cannot be stored while no slave is in sync; try again");
        var full = parts.disk.rejection(0);
        if (full != null) return Decision.Reject.of(full, Reason.OTHER);
        if (!parts.site.needsTwoZones() || leadership.waivesZones()) return null;
        return parts.site
                .rejection(context::hasReplicaOn)
                .map(zones -> unavailable(zones.message()))
                .orElse(null);
    }

    private static Decision.Reject unavailable(String why) {
        return new Decision.Reject(ResponseCode.SERVICE_NOT_AVAILABLE, why);
    }

    /// Returns the rejection if a producer's message would wait for its transaction or its time, and too many others
    /// do.
    Decision.@Nullable Reject backlogRejection(Request.Send send, Decision.Accept accept) {
        if (SendRules.isHalf(send)) return halfRejection();
        if (accept.schedule().isEmpty()) return null;
        var full = parts.disk.delayed().rejection();
        return full.isEmpty() ? null : Decision.Reject.of(full.get(), Reason.DELAYED);
    }

    /// Without a slave, nothing is indexed and no send waits, so the limit on sends in flight does not bound the
    /// unindexed half messages.
    private Decision.@Nullable Reject halfRejection() {
        var transactions = parts.transactions;
        if (!transactions.hasRoom())
            return new Decision.Reject(ResponseCode.SYSTEM_BUSY, transactions.reject(), Reason.TRANSACTIONAL);
        long unindexedCount =
                writer.nextOffset(HalfMessages.QUEUE) - parts.indexes.queues().maxOffset(HalfMessages.QUEUE);
        if (parts.leadership.admits(Write.HALF_MESSAGE, transactions.hasRoomAfter(unindexedCount))) return null;
        return new Decision.Reject(
                ResponseCode.SYSTEM_BUSY,
                unindexedCount + " half messages are waiting for a slave, and no more fit: start the missing nodes",
                Reason.TRANSACTIONAL);
    }

    /// Returns the rejection if the log has no room for the send. Otherwise creates its topic if that is new.
    Decision.@Nullable Reject admitToLog(AcceptedSend send) {
        int maxBytes = maxPayloadBytes(send.accept().topic().name(), send.message());
        if (send.bytes() > maxBytes)
            return SendRules.illegal(
                    Reason.TOO_LARGE,
                    "the send needs " + send.bytes() + " bytes in the log; the maximum is " + maxBytes);
        var full = writer.rejection((int) send.bytes());
        if (full != null) return Decision.Reject.of(full, Reason.FULL);
        return send.accept().isNew() ? createHere(send.accept().topic()) : null;
    }

    /// Returns the maximum size of a send in the log. A message that waits in a system topic must leave room to
    /// grow, because the record that ends its wait cannot be rejected.
    private int maxPayloadBytes(String destination, MessageDraft stored) {
        boolean waits = !stored.topic().equals(destination);
        return writer.maxPayloadBytes() - (waits ? destination.length() + GROWTH_BYTES : 0);
    }

    private Decision.@Nullable Reject createHere(TopicConfig topic) {
        var fault = topicCreator.createHere(topic);
        if (fault.isPresent()) return Decision.Reject.of(fault.get(), Reason.OTHER);
        context.meter().add(BrokerMetric.TOPICS_CREATED_BY_SENDS, 1);
        return null;
    }

    /// Returns the rejection if the indexes have no memory for a producer's send. Call it last, because it reserves
    /// memory that a later rejection would not release.
    Decision.@Nullable Reject admitToIndexes(AcceptedSend send, List<MessageDraft> drafts) {
        return ifFull(parts.indexes.rejection(send.destination(), drafts, send.bytes()));
    }

    /// Like the other `admitToIndexes`, for a batch whose keys have been counted.
    Decision.@Nullable Reject admitToIndexes(AcceptedSend send, long keyCount) {
        return ifFull(parts.indexes.rejection(send.destination(), keyCount));
    }

    private static Decision.@Nullable Reject ifFull(@Nullable Response full) {
        return full == null ? null : Decision.Reject.of(full, Reason.FULL);
    }
}
