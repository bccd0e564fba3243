// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.broker.log.QueuePage;
import io.trijet.broker.log.QueuePageHandler;
import io.trijet.dispatch.route.OperatorRequests;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.view.NodeView.ShardView;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Submits the HTTP API's requests to the cluster.
///
/// Most methods submit at once and return a handle that waits for the result, so several requests can run in parallel.
/// For virtual threads only.
record ClusterQueries(NodeQueries node) {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
    /// The timeout for calls that need a leader; longer than the time for which a request waits for an election.
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);
    /// The placeholder client address for requests from the HTTP API. Shards recognize it by port 0 and record no
    /// event for such a request, because `ChangeLog` already does.
    private static final Address OPERATOR = new Address("127.0.0.1", 0);

    /// The pending result of a query. If the query fails, the console shows the value as unknown.
    interface Pending<T> {
        /// Waits for the result, and returns empty if the query failed or timed out.
        Optional<T> await();
    }

    /// The outcome of a submitted call.
    interface PendingCall<T> extends Pending<T> {
        CallOutcome<T> awaitOutcome();

        @Override
        default Optional<T> await() {
            return awaitOutcome().value();
        }
    }

    private OperatorRequests requests() {
        return node.requiredNode().requests();
    }

    /// Queries this node's replica of a shard, or the leader if that is necessary.
    <T> PendingCall<T> query(String shard, OperatorCall<T> call) {
        return pending(call, QUERY_TIMEOUT, reply -> requests().submit(shard, call, OPERATOR, reply));
    }

    /// Queries a member's own replica of a shard.
    <T> Pending<T> queryMember(NodeId member, String shard, OperatorCall<T> call) {
        return pending(call, QUERY_TIMEOUT, reply -> requests().submitTo(member, shard, call, reply));
    }

    /// Submits a call that may wait for the election of a leader.
    <T> PendingCall<T> submit(String shard, OperatorCall<T> call) {
        return submit(shard, call, OPERATOR);
    }

    <T> PendingCall<T> submit(String shard, OperatorCall<T> call, Address sender) {
        return pending(call, LEADER_TIMEOUT, reply -> requests().submit(shard, call, sender, reply));
    }

    /// Returns whether every node supports `Edit` requests (incremental metadata changes). If not, changes must use
    /// the requests of earlier versions.
    boolean supportsEdits() {
        return node.requiredView().featureLevel() >= FeatureLevel.ACCOUNTS;
    }

    /// Submits a call to the first shard, which stores the cluster's metadata.
    <T> PendingCall<T> submitToController(OperatorCall<T> call) {
        return submit(node.requiredNode().config().shards().getFirst(), call);
    }

    /// Returns the stored messages that a shard finds. If the lookup fails, the list is empty and `whenUnknown`
    /// gets the reason.
    List<StoredMessage> messages(
            String shard, OperatorCall<List<StoredMessage>> lookup, Consumer<Problem> whenUnknown) {
        var outcome = query(shard, lookup).awaitOutcome();
        var hint = "try again, or use another node";
        if (outcome instanceof CallOutcome.Rejected<?> rejected)
            whenUnknown.accept(new Problem(503, "Lookup failed", shard + ": " + rejected.message(), hint));
        else if (outcome instanceof CallOutcome.Failure)
            whenUnknown.accept(new Problem(504, "No answer in time", shard + " did not respond to the lookup", hint));
        return outcome.value().orElse(List.of());
    }

    /// Reads a page of a queue from this node's replica, even if it is a follower. Queries the leader if this node
    /// has no replica.
    QueuePage page(String shard, QueuePage.Range wanted) {
        if (!hasLocalReplica(shard))
            return query(shard, QueuePageHandler.request(wanted))
                    .await()
                    .map(page -> new QueuePage(page.messages(), page.next(), page.isAtEnd()))
                    .orElseThrow(() -> noResponse(shard));
        var page = new PendingQuery<QueuePage>();
        node.requiredNode().queuePage(shard, wanted, page);
        return page.await(QUERY_TIMEOUT)
                .orElseThrow(() -> new Problem(
                        504, "No answer in time", "the node is too busy to read messages", "try again in a moment"));
    }

    boolean hasLocalReplica(String shard) {
        return node.requiredNode().canQueryLocally(shard);
    }

    static Problem noResponse(String shard) {
        return new Problem(
                504,
                "No answer in time",
                "this node has no replica of " + shard + ", and the leader is not responding",
                "trijet status shows whether it has a leader");
    }

    /// Returns the offset ranges of the topic's queues in a shard, omitting queues that never had a message. Uses
    /// this node's replica, or else the leader; returns empty if the leader does not respond or returns an error.
    Optional<SortedMap<QueueKey, QueueRange>> queues(ShardView shard, String topic) {
        return queryQueues(shard, topic).await();
    }

    /// Starts a query for the offset ranges of a topic's queues in a shard. Does not wait for the result, so
    /// several queries can run in parallel.
    Pending<SortedMap<QueueKey, QueueRange>> queryQueues(ShardView shard, String topic) {
        if (hasLocalReplica(shard.name())) return () -> Optional.of(TopicPages.ranges(shard, topic));
        var asked = query(shard.name(), new AdminRequest.DescribeTopicStats(topic));
        return () -> asked.await().map(stats -> queuesOf(stats, topic));
    }

    private static SortedMap<QueueKey, QueueRange> queuesOf(TopicStats stats, String topic) {
        var queues = new TreeMap<QueueKey, QueueRange>();
        stats.queues().forEach((queue, range) -> {
            if (range.maxOffset() > 0)
                queues.put(new QueueKey(topic, queue.queueId()), new QueueRange(range.minOffset(), range.maxOffset()));
        });
        return queues;
    }

    /// Returns the message at a physical offset, or empty if there is none. Throws if the lookup fails.
    Optional<StoredMessage> find(long physicalOffset) {
        return find(physicalOffset, problem -> {
            throw problem;
        });
    }

    /// Returns the message at a physical offset, or empty if there is none. If the lookup fails, passes the error
    /// to `whenUnknown` and returns empty.
    Optional<StoredMessage> find(long physicalOffset, Consumer<Problem> whenUnknown) {
        int number = shardOf(physicalOffset);
        if (number >= node.requiredView().shards().size()) return Optional.empty();
        var lookup = new AdminRequest.ViewMessage(physicalOffset, Optional.empty());
        return messages(shardName(number), lookup, whenUnknown).stream().findFirst();
    }

    /// Returns the number of the shard whose log contains a physical offset.
    static int shardOf(long physicalOffset) {
        return (int) (physicalOffset >>> MessageId.POSITION_BITS);
    }

    String shardName(int number) {
        return node.requiredView().shards().get(number).name();
    }

    Address addressOf(NodeId member, String shard) {
        return requests().addressOf(member, shard);
    }

    private static <T> PendingCall<T> pending(
            OperatorCall<T> call, Duration timeout, Consumer<Consumer<Result>> submit) {
        var result = new CompletableFuture<Result>();
        submit.accept(result::complete);
        var timed =
                result.completeOnTimeout(new Result.Unknown("timed out"), timeout.toMillis(), TimeUnit.MILLISECONDS);
        return () -> call.outcome(timed.join());
    }
}
