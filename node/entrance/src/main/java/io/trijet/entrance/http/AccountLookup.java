// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.GroupAccount;
import io.trijet.api.answer.MessagePage;
import io.trijet.entrance.http.ClusterQueries.Pending;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.MessageProgress;
import io.trijet.protocol.body.MessageProgress.Stage;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.message.MessageId;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.view.NodeView;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Queries the shards for the messages that they hold for a consumer group. A result is empty if it is unknown. For
/// virtual threads only.
///
/// Until an upgrade is finished, other nodes may not support these requests, so only this node's replicas are queried.
record AccountLookup(ClusterQueries cluster, NodeView view, boolean isUpgraded) {
    AccountLookup(ClusterQueries cluster, NodeView view) {
        this(cluster, view, view.featureLevel() >= FeatureLevel.ACCOUNTS);
    }

    /// Queries a consumer group's counts of outstanding and dropped messages, using this node's replicas where
    /// possible. The result may lack the reason for a pending offset reset, which only leaders know.
    Pending<GroupAccount> nearest(String group) {
        return sum(shard -> of(shard.name(), group));
    }

    Pending<GroupAccount> ofLeaders(String group) {
        if (!isUpgraded) return nearest(group);
        return sum(shard -> shard.replication()
                .leader()
                .map(leader -> cluster.queryMember(leader, shard.name(), accountsOf(group)))
                .orElse(Optional::empty));
    }

    Pending<Accounts> of(String shard, String group) {
        return ask(shard, accountsOf(group));
    }

    private static AdminRequest.DescribeAccounts accountsOf(String group) {
        return new AdminRequest.DescribeAccounts(Optional.of(group), Optional.empty());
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
        return progress(group, queue, queueOffset, 0, 0);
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
                message.offset(),
                MessageId.parse(message.id()).position(),
                MessageCopies.dueMillis(message));
    }

    private Optional<MessageProgress> progress(
            String group, MessageQueue queue, long queueOffset, long position, long dueMillis) {
        var request = new ConsoleRequest.DescribeMessageProgress(
                group, queue.topic(), queue.queueId(), queueOffset, position, dueMillis);
        return ask(queue.brokerName(), request).await();
    }

    private <T> Pending<T> ask(String shard, OperatorCall<T> call) {
        return mayAsk(shard) ? cluster.query(shard, call) : Optional::empty;
    }

    private boolean mayAsk(String shard) {
        return isUpgraded || cluster.hasLocalReplica(shard);
    }

    /// Infers a message's delivery state from the group's offsets, as a fallback for nodes of earlier versions.
    /// This cannot show whether a timer or a popped message is still pending.
    private Optional<MessageProgress> byOffsets(String group, MessageQueue queue, long queueOffset) {
        var request = new AdminRequest.DescribeConsumeStats(group, List.of(queue.topic()));
        return cluster.query(queue.brokerName(), request).await().map(stats -> {
            var read = stats.queues().get(queue);
            if (read == null) return MessageProgress.of(Stage.UNKNOWN);
            if (queueOffset >= read.pullOffset())
                return new MessageProgress(Stage.UNREAD, queueOffset - read.pullOffset(), read.inFlight(), 0);
            return MessageProgress.of(queueOffset < read.oldestOffset() ? Stage.PASSED : Stage.UNKNOWN);
        });
    }
}
