// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.MessagePage.FoundMessage;
import io.trijet.broker.admin.MessageSearch;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.shard.view.NodeView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Finds the copies of a message, which share its unique key: those that wait in the broker's own topics, its retries
/// and its dead letters. Throws a `Problem` if a shard does not respond. Serves one HTTP request, on a virtual thread.
record MessageCopies(ClusterQueries cluster, NodeView view) {
    /// The system topics in which a message is stored before it reaches its destination topic.
    private static final List<String> WAITING_TOPICS =
            List.of(Names.TIMER_TOPIC, Names.SCHEDULE_TOPIC, Names.HALF_TOPIC, Names.TRANSACTION_CHECK_TOPIC);

    /// The only properties that a found copy keeps. All of a message's properties can take over 500 KB of heap, and
    /// each shard may return hundreds of copies.
    private static final List<String> TRACED_PROPERTIES =
            List.of(PropertyNames.UNIQUE_KEY, PropertyNames.REAL_TOPIC, PropertyNames.TIMER_DUE_MILLIS);

    /// The result of a search for a message's retries and dead letters. `copy` is the newest one found, and
    /// `maxTries` the highest retry count. `isComplete` is false if the search hit its result limit and may have
    /// missed a newer one.
    record Newest(Optional<FoundMessage> copy, boolean isComplete, int maxTries, boolean hasDeadLetter) {}

    /// Returns the topic to which a message is to be delivered.
    static String destination(FoundMessage message) {
        return isWaitingCopy(message)
                ? message.properties().getOrDefault(PropertyNames.REAL_TOPIC, message.topic())
                : message.topic();
    }

    static boolean isWaitingCopy(FoundMessage message) {
        return WAITING_TOPICS.contains(message.topic());
    }

    /// Returns the time at which a timer message is due, or 0 for a message without a timer.
    static long dueMillis(FoundMessage message) {
        var text = message.properties().getOrDefault(PropertyNames.TIMER_DUE_MILLIS, "");
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    /// Searches the system topics for delayed and transactional messages with this key and destination topic, and
    /// returns the newest copy of each. If a shard's lookup fails, passes the error to `whenUnknown`.
    List<FoundMessage> waitingFor(String topic, String key, Consumer<Problem> whenUnknown) {
        var newest = new LinkedHashMap<String, FoundMessage>();
        for (int shard = 0; shard < view.shards().size(); shard++)
            for (var stored : WAITING_TOPICS) {
                var found = search(shard, stored, key, whenUnknown);
                if (found.isEmpty()) break;
                for (var copy : found.get().messages)
                    if (destination(copy).equals(topic))
                        newest.merge(copy.uniqueKey().orElse(copy.id()), copy, MessageCopies::later);
            }
        return List.copyOf(newest.values());
    }

    /// Follows a delayed or half message to its most recently stored copy, which may already be in the destination
    /// topic. Any other message is returned unchanged.
    FoundMessage successor(FoundMessage message) {
        if (!isWaitingCopy(message) || message.uniqueKey().isEmpty()) return message;
        int shard = ClusterQueries.shardOf(MessageId.parse(message.id()).physicalOffset());
        return Stream.of(message.topic(), Names.TRANSACTION_CHECK_TOPIC, destination(message))
                .flatMap(topic -> copies(shard, topic, message).messages.stream())
                .filter(copy -> destination(copy).equals(destination(message)))
                .reduce(message, MessageCopies::later);
    }

    /// Returns the newest retry or dead letter of the message in a group. Searches all shards, because clients may
    /// send a failed message back to any of them.
    Newest afterFailure(String group, FoundMessage message) {
        if (message.uniqueKey().isEmpty()) return new Newest(Optional.empty(), true, 0, false);
        var own = List.of(Names.retryTopic(group), Names.deadLetterTopic(group));
        var newestOfShards = new ArrayList<FoundMessage>();
        boolean isComplete = true;
        boolean hasDeadLetter = false;
        int maxTries = 0;
        for (int shard = 0; shard < view.shards().size(); shard++) {
            var all = new ArrayList<FoundMessage>();
            for (var topic : List.of(Names.SCHEDULE_TOPIC, Names.TIMER_TOPIC, own.getFirst(), own.getLast())) {
                var found = copies(shard, topic, message);
                var ofGroup = found.messages.stream()
                        .filter(copy -> own.contains(destination(copy)))
                        .toList();
                isComplete &= !found.isCut || !ofGroup.isEmpty();
                all.addAll(ofGroup);
                if (Names.isDeadLetterTopic(topic)) hasDeadLetter |= !ofGroup.isEmpty();
                else maxTries = ofGroup.stream().mapToInt(FoundMessage::tries).reduce(maxTries, Math::max);
            }
            all.stream().reduce(MessageCopies::later).ifPresent(newestOfShards::add);
        }
        return new Newest(
                newestOfShards.stream()
                        .reduce(MessageCopies::later)
                        .filter(copy -> !copy.id().equals(message.id())),
                isComplete,
                maxTries,
                hasDeadLetter);
    }

    private static FoundMessage later(FoundMessage one, FoundMessage other) {
        boolean isLater = one.brokerName().equals(other.brokerName())
                ? MessageId.parse(one.id()).position()
                        > MessageId.parse(other.id()).position()
                : one.storedAtMillis() > other.storedAtMillis();
        return isLater ? one : other;
    }

    /// The newest messages that match a search, without their bodies. `isCut` is true if there may be more.
    private record Matches(List<FoundMessage> messages, boolean isCut) {}

    private Matches copies(int shard, String topic, FoundMessage message) {
        var failures = new ArrayList<Problem>();
        var found = search(shard, topic, message.uniqueKey().orElseThrow(), failures::add)
                .orElseThrow(failures::getFirst);
        return new Matches(
                found.messages.stream()
                        .filter(copy -> copy.uniqueKey().equals(message.uniqueKey()))
                        .toList(),
                found.isCut);
    }

    private Optional<Matches> search(int shard, String topic, String key, Consumer<Problem> whenUnknown) {
        var name = view.shards().get(shard).name();
        var failures = new ArrayList<Problem>();
        var found = cluster.messages(
                name, AdminRequest.QueryMessage.byKey(topic, key, MessageSearch.MAX_HITS), failures::add);
        failures.forEach(whenUnknown);
        if (!failures.isEmpty()) return Optional.empty();
        // Copies have about the same size, so a response that is less than half full had room for another.
        long bytes = found.stream()
                .mapToLong(each -> each.body().byteSize() + each.properties().encodedBytes())
                .sum();
        return Optional.of(new Matches(
                found.stream()
                        .map(each -> MessageRow.of(withTracedProperties(each), shard, name, 0)
                                .message())
                        .toList(),
                found.size() == MessageSearch.MAX_HITS || 2 * bytes >= MessageSearch.MAX_RESPONSE_BYTES));
    }

    private static StoredMessage withTracedProperties(StoredMessage message) {
        var kept = MessageProperties.NONE.edit();
        for (var name : TRACED_PROPERTIES)
            message.properties().get(name).ifPresent(value -> kept.setFromClient(name, value));
        return message.with(kept.build());
    }
}
