// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.broker.log.QueuePage;
import io.trijet.broker.log.QueuePageHandler;
import io.trijet.dispatch.route.OperatorRequests;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicStats;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.view.NodeView.ShardView;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// Sends the requests behind the console's pages to the cluster, as RocketMQ's tools would but without a connection.
///
/// Each call sends its request at once and returns a handle that waits for the response, so several requests can run in
/// parallel. The result is empty on a timeout or an error response. For virtual threads only.
record ClusterQueries(NodeQueries node) {
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    /// Longer than a request waits for a leader before it is given up.
    private static final Duration SEND_PATIENCE = Duration.ofSeconds(30);
    /// Who asks, for shards that want an address. They note no event for port 0: `ChangeLog` does.
    static final Address OPERATOR = new Address("127.0.0.1", 0);

    /// Waits for one answer.
    interface Pending<T> {
        Optional<T> await();
    }

    private OperatorRequests requests() {
        return node.known().requests();
    }

    /// Asks a shard; what only its leader knows, the leader.
    <T> Pending<T> ask(String shard, int code, Fields fields, Function<JsonValue, T> read) {
        var asked = answer(shard, code, fields);
        return () -> body(asked).map(bytes -> read.apply(Json.read(bytes)));
    }

    /// Asks a member about its own replica of a shard.
    <T> Pending<T> askMember(NodeId member, String shard, int code, Function<JsonValue, T> read) {
        return askMember(member, shard, code, Fields.NONE, read);
    }

    <T> Pending<T> askMember(NodeId member, String shard, int code, Fields fields, Function<JsonValue, T> read) {
        Pending<Frame> asked = asked(PATIENCE, answer -> requests().askMember(member, shard, code, fields, answer));
        return () -> body(asked).map(bytes -> read.apply(Json.read(bytes)));
    }

    /// Returns the stored messages that a shard finds. If the lookup fails, the list is empty and `whenUnknown` gets
    /// the reason.
    List<StoredMessage> messages(String shard, int code, Fields fields, Consumer<Problem> whenUnknown) {
        var answer = answer(shard, code, fields).await();
        if (answer.isEmpty())
            whenUnknown.accept(new Problem(
                    504,
                    "No answer in time",
                    shard + " did not respond to the lookup",
                    "try again, or use another node"));
        else if (answer.get().code() == ResponseCode.SUCCESS)
            return MessageCodec.decodeAll(answer.get().body());
        else if (!isAbsent(answer.get()))
            whenUnknown.accept(new Problem(
                    503, "Lookup failed", shard + ": " + answer.get().remark(), "try again, or use another node"));
        return List.of();
    }

    private static boolean isAbsent(Frame answer) {
        return answer.code() == ResponseCode.QUERY_NOT_FOUND
                || String.valueOf(answer.remark()).startsWith(MessageFinder.NO_MESSAGE);
    }

    /// Changes something: the whole answer, whatever it is.
    Optional<Frame> send(String shard, int code, Fields fields, MemorySegment body, Address from) {
        return begin(shard, code, fields, body, from).await();
    }

    /// The same, for several at once.
    Pending<Frame> begin(String shard, int code, Fields fields, MemorySegment body, Address from) {
        return asked(SEND_PATIENCE, answer -> requests().ask(shard, code, fields, body, from, answer));
    }

    /// Reads from this node's replica, whether or not it is the leader. Without a local replica, the leader reads.
    QueuePage page(String shard, QueuePage.Wanted wanted) {
        if (!isKept(shard))
            return answer(shard, RequestCode.READ_QUEUE, QueuePageHandler.request(wanted))
                    .await()
                    .filter(answer -> answer.code() == ResponseCode.SUCCESS)
                    .map(QueuePageHandler::read)
                    .orElseThrow(() -> unanswered(shard));
        var page = new PendingQuery<QueuePage>();
        node.known().queuePage(shard, wanted, page);
        return page.await(PATIENCE)
                .orElseThrow(() -> new Problem(
                        504, "No answer in time", "the node is too busy to read messages", "try again in a moment"));
    }

    boolean isKept(String shard) {
        return node.known().keptElsewhere(shard).isEmpty();
    }

    /// The whole answer of a shard, whatever it is.
    private Pending<Frame> answer(String shard, int code, Fields fields) {
        return asked(PATIENCE, answer -> requests().ask(shard, code, fields, Response.NO_BODY, OPERATOR, answer));
    }

    static Problem unanswered(String shard) {
        return new Problem(
                504,
                "No answer in time",
                "this node has no replica of " + shard + ", and the leader is not responding",
                "trijet status shows whether it has a leader");
    }

    /// The topic's queues in a shard that ever had a message, as this node has them or, if it keeps none, the
    /// leader. Empty if that does not answer, or answers with an error.
    Optional<SortedMap<QueueKey, QueueRange>> queues(ShardView shard, String topic) {
        return askQueues(shard, topic).await();
    }

    /// The same, for several at once.
    Pending<SortedMap<QueueKey, QueueRange>> askQueues(ShardView shard, String topic) {
        if (isKept(shard.name())) return () -> Optional.of(TopicPages.ranges(shard, topic));
        var asked = answer(shard.name(), RequestCode.GET_TOPIC_STATS_INFO, Fields.of("topic", topic));
        return () -> asked.await().flatMap(answer -> queuesOf(answer, topic));
    }

    static Optional<SortedMap<QueueKey, QueueRange>> queuesOf(Frame answer, String topic) {
        var queues = new TreeMap<QueueKey, QueueRange>();
        if (answer.code() == ResponseCode.TOPIC_NOT_EXIST) return Optional.of(queues);
        if (answer.code() != ResponseCode.SUCCESS) return Optional.empty();
        TopicStats.fromJson(Json.read(answer.body())).queues().forEach((queue, range) -> {
            if (range.maxOffset() > 0)
                queues.put(new QueueKey(topic, queue.queueId()), new QueueRange(range.minOffset(), range.maxOffset()));
        });
        return Optional.of(queues);
    }

    /// Returns the message at a physical offset, or empty if there is none. Throws if the lookup fails.
    Optional<StoredMessage> find(long physicalOffset) {
        return find(physicalOffset, problem -> {
            throw problem;
        });
    }

    /// The same, but passes a failure to `whenUnknown` and returns empty.
    Optional<StoredMessage> find(long physicalOffset, Consumer<Problem> whenUnknown) {
        int number = shardOf(physicalOffset);
        if (number >= node.requiredView().shards().size()) return Optional.empty();
        var fields = Fields.builder().add("offset", physicalOffset).build();
        return messages(shardName(number), RequestCode.VIEW_MESSAGE_BY_ID, fields, whenUnknown).stream()
                .findFirst();
    }

    /// The number of the shard whose log has this physical offset.
    static int shardOf(long physicalOffset) {
        return (int) (physicalOffset >>> MessageId.POSITION_BITS);
    }

    String shardName(int number) {
        return node.requiredView().shards().get(number).name();
    }

    Address addressOf(NodeId member, String shard) {
        return requests().addressOf(member, shard);
    }

    private static Optional<MemorySegment> body(Pending<Frame> asked) {
        return asked.await()
                .filter(answer -> answer.code() == ResponseCode.SUCCESS)
                .map(Frame::body);
    }

    private static <T> Pending<T> asked(Duration patience, Consumer<Consumer<Optional<T>>> query) {
        var answer = new CompletableFuture<Optional<T>>();
        query.accept(answer::complete);
        var timed = answer.completeOnTimeout(Optional.empty(), patience.toMillis(), TimeUnit.MILLISECONDS);
        return timed::join;
    }
}
