// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.helidon.webserver.http.ServerRequest;
import io.trijet.api.answer.MessagePage;
import io.trijet.api.answer.MessagePage.ListedMessage;
import io.trijet.entrance.http.MessageRow.Position;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.name.Names;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Finds messages by id, by key or by store time, in this node's replicas where possible.
///
/// An id is either the position of a message (`offsetMsgId`) or the unique key that its producer assigned (`msgId`).
final class MessageLookup {
    private static final int MAX_FOUND = 32;
    private static final int MAX_TEXT = 64 * 1024;
    /// The maximum heap size of the result of a search by key. The oldest messages are omitted to stay within it.
    private static final long MAX_FOUND_BYTES = 8 << 20;

    private final NodeQueries node;
    private final ClusterQueries cluster;
    private final TopicReader reader;

    MessageLookup(NodeQueries node, ClusterQueries cluster) {
        this.node = node;
        this.cluster = cluster;
        reader = new TopicReader(node, cluster);
    }

    /// Searches for messages as the query parameters specify. A topic is required, except for a lookup by
    /// `offsetMsgId`. If only a topic is given, returns its newest messages.
    MessagePage answer(ServerRequest request) {
        var query = request.query();
        var id = query.first("id").map(String::strip).filter(text -> !text.isEmpty());
        var failures = new ArrayList<Problem>();
        var found = id.flatMap(text -> at(text, failures::add));
        if (found.isPresent()) return page(List.of(found.get()));
        var named = query.first("topic").filter(text -> !text.isBlank());
        if (named.isEmpty() && !failures.isEmpty()) throw failures.getFirst();
        var topic = named.orElseThrow(() -> Problem.wrongParameter(
                id.isPresent() ? "no message found at '" + id.get() + "'" : "topic is missing",
                "specify the topic too: only ids that contain a position (offsetMsgId) work without it"));
        var key = id.or(() -> query.first("key").map(String::strip).filter(text -> !text.isEmpty()));
        if (key.isEmpty()) return page(listed(request, topic), MessageLookup::listed);
        var rows = withKey(topic, key.get(), failures::add);
        if (query.first("waiting").filter("true"::equals).isPresent())
            addWaiting(rows, topic, key.get(), failures::add);
        // Return partial results while a shard is down, except for retries: a missing retry would look like a
        // successful delivery.
        if (!failures.isEmpty() && (rows.isEmpty() || Names.isRetryTopic(topic))) throw failures.getFirst();
        return page(rows);
    }

    /// Adds the delayed and transactional messages that have not reached the topic.
    private void addWaiting(List<MessageRow> rows, String topic, String key, Consumer<Problem> whenUnknown) {
        var arrived = rows.stream().map(row -> row.message().uniqueKey()).collect(Collectors.toSet());
        new MessageCopies(cluster, node.requiredView())
                .waitingFor(topic, key, whenUnknown).stream()
                        .filter(copy -> !arrived.contains(copy.uniqueKey()))
                        .limit(MAX_FOUND)
                        .forEach(copy -> at(copy.id(), whenUnknown).ifPresent(row -> keepNewest(rows, row)));
    }

    private TopicReader.Page listed(ServerRequest request, String topic) {
        var query = request.query();
        var since = query.first("since").filter(text -> !text.isEmpty());
        var last = query.first("after").filter(text -> !text.isEmpty()).map(Position::parse);
        if (since.isPresent())
            return last.isPresent()
                    ? reader.after(topic, last.get())
                    : reader.since(topic, ControlApi.position(request, "since"));
        return last.isPresent() ? reader.before(topic, last.get()) : reader.newest(topic);
    }

    private static MessagePage page(List<MessageRow> rows) {
        return page(new TopicReader.Page(rows, Optional.empty()), MessageLookup::listed);
    }

    /// Converts a page of rows to a response, applying `list` to each row.
    static MessagePage page(TopicReader.Page read, Function<MessageRow, ListedMessage> list) {
        return new MessagePage(
                read.rows().stream().map(list).toList(), read.next().map(Position::text));
    }

    private static ListedMessage listed(MessageRow row) {
        return new ListedMessage(row.message(), Optional.empty());
    }

    /// Returns the message at the position that an id encodes, or empty if the id is malformed or no message is
    /// found.
    private Optional<MessageRow> at(String id, Consumer<Problem> whenUnknown) {
        try {
            long offset = MessageId.parse(id).physicalOffset();
            int number = ClusterQueries.shardOf(offset);
            return cluster.find(offset, whenUnknown)
                    .map(message -> MessageRow.of(message, number, cluster.shardName(number), MAX_TEXT));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns the messages of a topic that have this key or unique key, newest first.
    private List<MessageRow> withKey(String topic, String key, Consumer<Problem> whenUnknown) {
        var lookup = AdminRequest.QueryMessage.byKey(topic, key, MAX_FOUND);
        var shards = node.requiredView().shards();
        var rows = new ArrayList<MessageRow>();
        for (int number = 0; number < shards.size(); number++) {
            // One shard at a time, because each may respond with megabytes.
            var shard = shards.get(number).name();
            for (var message : cluster.messages(shard, lookup, whenUnknown))
                keepNewest(rows, MessageRow.of(message, number, shard, MAX_TEXT));
        }
        return rows;
    }

    private static void keepNewest(List<MessageRow> rows, MessageRow added) {
        rows.add(added);
        rows.sort(Comparator.reverseOrder());
        long bytes = rows.stream()
                .mapToLong(row -> MessageRow.heapBytes(row.message()))
                .sum();
        while (bytes > MAX_FOUND_BYTES)
            bytes -= MessageRow.heapBytes(rows.removeLast().message());
    }
}
