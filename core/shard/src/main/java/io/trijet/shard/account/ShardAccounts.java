// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.name.Names;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.RetryQueues;
import io.trijet.shard.timer.TimerTally;
import io.trijet.shard.transaction.PendingTransaction;
import io.trijet.storage.PersistentMap;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Stream;

/// The accounts of all consumer groups on one replica, at one moment. Immutable and thread-safe.
///
/// No count is stored. Each is computed on demand from cheap snapshots: the state provides offsets and deliveries, and
/// the indexes provide queues, timers and `undecided` transactions by topic.
public record ShardAccounts(
        BrokerState state,
        SortedMap<QueueKey, QueueRange> ranges,
        TimerTally.Snapshot timers,
        Map<String, Long> undecided,
        OwedTopics owed) {
    /// Creates the per-group message counts for a replica that has no delayed messages, transactions or clients.
    public ShardAccounts(BrokerState state, SortedMap<QueueKey, QueueRange> ranges) {
        this(state, ranges, new TimerTally.Snapshot(PersistentMap.empty(), true), Map.of(), OwedTopics.ALL_STOPPED);
    }

    /// Returns false while some delayed messages or transactions have not been counted yet.
    public boolean isComplete() {
        return timers.isKnown() && !undecided.containsKey(PendingTransaction.UNKNOWN_TOPIC);
    }

    public SortedSet<String> groups() {
        return ConsumedTopics.groups(state);
    }

    /// Returns a function from a consumer group to its message counts per topic; the function is not thread-safe.
    /// It caches each topic's total, so querying all groups takes time proportional to the number of stored
    /// offsets, not to groups times queues.
    public Function<String, List<Account>> byGroup() {
        var storedCounts = new HashMap<String, Long>();
        return group -> topicsOf(group).stream()
                .map(topic -> of(group, topic, storedCounts.computeIfAbsent(topic, this::storedCount)))
                .flatMap(account -> owedPart(account).stream())
                .toList();
    }

    public OwedTopics.Standing standing(String group, String topic) {
        return owed.standing(state, group, topic);
    }

    /// Returns what the group is owed of an account, if anything. It still gets the waiting retries of a topic that it
    /// has left, through its retry topic.
    public Optional<Account> owedPart(Account all) {
        var standing = standing(all.group(), all.topic());
        if (standing.hasLag()) return Optional.of(all);
        long retrying = waitingRetries(all.group(), all.topic());
        if (retrying == 0 || standing == OwedTopics.Standing.GROUP_DELETED) return Optional.empty();
        return Optional.of(new Account(all.group(), all.topic(), 0, 0, retrying, 0, 0, 0, 0));
    }

    /// Returns the group's topics. Its retry and dead-letter topics are omitted until they have had a message.
    public SortedSet<String> topicsOf(String group) {
        var topics = ConsumedTopics.of(state, group);
        topics.removeIf(topic -> ConsumedTopics.isOwn(group, topic)
                && QueueKey.ofTopic(ranges, topic).isEmpty());
        for (var origin : timers.retries(group).map(Map::keySet).orElse(Set.of()))
            topics.add(origin.isEmpty() ? Names.retryTopic(group) : origin);
        return topics;
    }

    /// Returns the topic's group-independent counts: its pending delayed messages and undecided transactions.
    public Account ofAnyGroup(String topic) {
        return new Account(Drop.ANY, topic, 0, 0, 0, delayed(topic), undecided.getOrDefault(topic, 0L), 0, 0);
    }

    public Account of(String group, String topic) {
        return of(group, topic, storedCount(topic));
    }

    private Account of(String group, String topic, long storedCount) {
        boolean isRetries = topic.equals(Names.retryTopic(group));
        boolean isDead = topic.equals(Names.deadLetterTopic(group));
        long stored = storedCount - passedCount(group, topic);
        long inFlight = 0;
        long retrying = waitingRetries(group, topic) + (isRetries ? stored + waitingRetries(group, "") : 0);
        for (var each : QueueKey.ofTopic(state.deliveriesOf(group), topic).entrySet()) {
            var popped = each.getValue();
            long again =
                    isRetries || RetryQueues.isAlias(each.getKey()) ? popped.messageCount() : popped.retriedCount();
            retrying += again;
            inFlight += popped.messageCount() - again;
        }
        return new Account(
                group,
                topic,
                isRetries || isDead ? 0 : stored,
                inFlight,
                retrying,
                isRetries ? 0 : delayed(topic),
                undecided.getOrDefault(topic, 0L),
                isDead ? stored : 0,
                state.pendingResetsOf(group, topic).size());
    }

    /// Returns the count of messages that retention deleted before the group consumed them, and that the replicated
    /// dropped-message counters do not include yet.
    public Drop uncounted(String group, String topic) {
        long count = queues(group, topic)
                .mapToLong(queue -> queue.expiredBelow(Long.MAX_VALUE))
                .sum();
        return Drop.of(group, topic, ConsumedTopics.reasonOfExpiry(group, topic), count);
    }

    private long storedCount(String topic) {
        long count = 0;
        for (var range : QueueKey.ofTopic(ranges, topic).values()) count += range.maxOffset() - range.minOffset();
        return count;
    }

    /// Returns the number of stored messages below the group's offsets in the topic.
    private long passedCount(String group, String topic) {
        long count = 0;
        for (var offset : QueueKey.ofTopic(state.offsetsOf(group), topic).entrySet()) {
            var range = ranges.get(offset.getKey());
            long next = state.owedFrom(group, offset.getKey(), offset.getValue());
            if (range != null) count += Math.clamp(next, range.minOffset(), range.maxOffset()) - range.minOffset();
        }
        return count;
    }

    private Stream<QueueAccount> queues(String group, String topic) {
        return QueueKey.ofTopic(ranges, topic).entrySet().stream()
                .map(queue -> QueueAccount.of(state, group, queue.getKey(), queue.getValue()));
    }

    private long delayed(String topic) {
        return timers.to(topic).orElse(TimerTally.Amount.NONE).count();
    }

    private long waitingRetries(String group, String origin) {
        var destination = new TimerTally.Destination(Names.retryTopic(group), origin);
        return timers.isKnown()
                ? timers.amounts()
                        .getOrDefault(destination, TimerTally.Amount.NONE)
                        .count()
                : 0;
    }
}
