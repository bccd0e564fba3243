// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.GroupAccount;
import io.trijet.api.answer.MessagePage;
import io.trijet.entrance.http.ClusterQueries.Pending;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.MessageProgress;
import io.trijet.protocol.body.MessageProgress.Stage;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.message.MessageId;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.view.NodeView;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Asks the shards what they hold for a consumer group. A result is empty if it is unknown. For virtual threads only.
///
/// Until an upgrade is finished, other nodes may not know these requests, so only this node's replicas are asked.
record AccountLookup(ClusterQueries cluster, NodeView view, boolean isUpgraded) {
    AccountLookup(ClusterQueries cluster, NodeView view) {
        this(cluster, view, view.featureLevel() >= FeatureLevel.ACCOUNTS);
    }

    /// From this node's replicas where it has them. Only leaders know why a reset is pending.
    Pending<GroupAccount> nearest(String group) {
        return sum(shard -> of(shard.name(), group));
    }

    Pending<GroupAccount> ofLeaders(String group) {
        if (!isUpgraded) return nearest(group);
        return sum(shard -> shard.replication()
                .leader()
                .map(leader -> cluster.askMember(
                        leader,
                        shard.name(),
                        RequestCode.GET_ACCOUNTS,
                        Fields.of("consumerGroup", group),
                        Accounts::fromJson))
                .orElse(Optional::empty));
    }

    Pending<Accounts> of(String shard, String group) {
        return ask(shard, RequestCode.GET_ACCOUNTS, Fields.of("consumerGroup", group), Accounts::fromJson);
    }

    private Pending<GroupAccount> sum(Function<NodeView.ShardView, Pending<Accounts>> query) {
        var asked = new TreeMap<String, Pending<Accounts>>();
        for (var shard : view.shards()) asked.put(shard.name(), query.apply(shard));
        return () -> {
            var answers = new TreeMap<String, Accounts>();
            asked.forEach((name, pending) -> pending.await().ifPresent(answer -> answers.put(name, answer)));
            return answers.size() < asked.size() ? Optional.empty() : GroupAccount.of(answers);
        };
    }

    Optional<MessageProgress> progress(String group, MessageQueue queue, long queueOffset) {
        return progress(group, queue, Fields.builder().add("offset", queueOffset));
    }

    Optional<MessageProgress> progress(String group, MessagePage.FoundMessage message) {
        var queue = new MessageQueue(message.topic(), message.brokerName(), message.queue());
        if (!mayAsk(queue.brokerName()))
            return MessageCopies.isWaitingCopy(message)
                    ? Optional.of(MessageProgress.of(Stage.UNKNOWN))
                    : byOffsets(group, queue, message.offset());
        return progress(
                group,
                queue,
                Fields.builder()
                        .add("offset", message.offset())
                        .add("position", MessageId.parse(message.id()).position())
                        .add("dueMillis", MessageCopies.dueMillis(message)));
    }

    private Optional<MessageProgress> progress(String group, MessageQueue queue, Fields.Builder fields) {
        fields.add("group", group).add("topic", queue.topic()).add("queueId", queue.queueId());
        return ask(queue.brokerName(), RequestCode.GET_MESSAGE_PROGRESS, fields.build(), MessageProgress::fromJson)
                .await();
    }

    private <T> Pending<T> ask(String shard, int code, Fields fields, Function<JsonValue, T> read) {
        return mayAsk(shard) ? cluster.ask(shard, code, fields, read) : Optional::empty;
    }

    private boolean mayAsk(String shard) {
        return isUpgraded || cluster.isKept(shard);
    }

    /// From the offsets, which every version reports. They do not tell which timers and popped messages are pending.
    private Optional<MessageProgress> byOffsets(String group, MessageQueue queue, long queueOffset) {
        var fields = Fields.of("consumerGroup", group, "topic", queue.topic());
        return cluster.ask(queue.brokerName(), RequestCode.GET_CONSUME_STATS, fields, ConsumeStats::fromJson)
                .await()
                .map(stats -> {
                    var read = stats.queues().get(queue);
                    if (read == null) return MessageProgress.of(Stage.UNKNOWN);
                    if (queueOffset >= read.pullOffset())
                        return new MessageProgress(Stage.UNREAD, queueOffset - read.pullOffset(), read.inFlight(), 0);
                    return MessageProgress.of(queueOffset < read.oldestOffset() ? Stage.PASSED : Stage.UNKNOWN);
                });
    }
}
