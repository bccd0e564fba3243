// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import io.trijet.environment.Clock;
import io.trijet.protocol.body.BrokerStats;
import io.trijet.protocol.body.TopicProducers;
import io.trijet.protocol.name.Names;
import io.trijet.shard.statistics.DayTrafficSearch.Counted;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The traffic of one shard on this node over the last minute, hour and day: in total, by topic, by sender, and by
/// consumer group and topic (RocketMQ: `BrokerStatsManager`).
///
/// Owned by the shard's lane. Counting is a look-up and a few additions.
public final class TrafficStatistics {
    /// The maximum number of tracked topics, of senders, and of group and topic pairs. The most recently active
    /// ones are kept.
    public static final int MAX_KEYS = 30_000;

    /// The maximum number of tracked pairs of consumer group and queue.
    public static final int MAX_QUEUES = 10_000;

    /// The maximum number of tracked combinations of topic, sender and host.
    public static final int MAX_PRODUCERS = 5_000;

    /// The maximum number of tracked consumer groups with failed messages.
    private static final int MAX_FAILING = 5_000;

    static final int MAX_LISTED = 200;
    private static final int MAX_CHARS = 255;

    /// The key for a producer's traffic. `sender` is a user or, without users, a producer group. Clients choose
    /// this name, so a long one is truncated.
    public record Producer(String topic, String sender, String host) {
        public Producer {
            if (sender.length() > MAX_CHARS) sender = sender.substring(0, MAX_CHARS);
        }

        /// Compares all components. This and `hashCode` are explicit for the same reason as those of
        /// `QueueKey`.
        @Override
        public boolean equals(Object other) {
            return other instanceof Producer key
                    && topic.equals(key.topic)
                    && sender.equals(key.sender)
                    && host.equals(key.host);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * topic.hashCode() + sender.hashCode()) + host.hashCode();
        }
    }

    /// The key for the messages that a consumer group received from a queue.
    private record QueueConsumption(String group, QueueKey queue) {}

    /// The key for the messages of a topic that a consumer group received or sent back.
    private record Consumption(String group, String topic) {}

    private final Clock clock;
    private final long startNanos;
    private final RollingCounts put = new RollingCounts(0);
    private final RollingCounts putByUsers = new RollingCounts(0);
    private final RollingCounts got = new RollingCounts(0);
    private final RollingCounts gotByUsers = new RollingCounts(0);
    private final RecentCounts<String> topics;
    private final RecentCounts<String> senders;
    private final RecentCounts<Producer> producers;
    private final RecentCounts<Consumption> consumptions;
    private final RecentCounts<Consumption> sentBack;
    private final RecentCounts<String> failures;
    private final RecentCounts<String> endedPops;
    private final RecentCounts<QueueConsumption> queueConsumptions;
    /// The number of 10 s ticks since startup, updated every second.
    private int tick;

    public TrafficStatistics(Clock clock, TrafficMemory memory) {
        this.clock = clock;
        startNanos = clock.nanos();
        topics = new RecentCounts<>(MAX_KEYS, memory, String::length);
        // A sender's name may need two bytes per character.
        senders = new RecentCounts<>(MAX_KEYS, memory, sender -> 2 * sender.length());
        producers = new RecentCounts<>(
                MAX_PRODUCERS, memory, one -> one.topic.length() + 2 * one.sender.length() + one.host.length());
        consumptions = new RecentCounts<>(MAX_KEYS, memory, one -> one.group.length() + one.topic.length());
        sentBack = new RecentCounts<>(MAX_KEYS, memory, one -> one.group.length() + one.topic.length());
        failures = new RecentCounts<>(MAX_FAILING, memory, String::length);
        endedPops = new RecentCounts<>(MAX_KEYS, memory, String::length);
        queueConsumptions = new RecentCounts<>(
                MAX_QUEUES,
                memory,
                one -> one.group.length() + one.queue.topic().length());
    }

    /// Advances the current tick and evicts idle entries. Called every second.
    public void sample() {
        tick = (int) ticks();
        topics.forgetIdle(tick);
        senders.forgetIdle(tick);
        producers.forgetIdle(tick);
        consumptions.forgetIdle(tick);
        sentBack.forgetIdle(tick);
        failures.forgetIdle(tick);
        endedPops.forgetIdle(tick);
        queueConsumptions.forgetIdle(tick);
    }

    /// Counts the messages that one request stored in a topic.
    public void put(String topic, int messages, long bytes) {
        put.add(tick, messages, bytes, 0);
        if (!Names.isSystemTopic(topic)) putByUsers.add(tick, messages, bytes, 0);
        topics.of(topic, tick).add(tick, messages, bytes, 0);
    }

    /// Attributes stored messages to their producer.
    public void sentBy(Producer producer, int messages, long bytes) {
        senders.of(producer.sender, tick).add(tick, messages, bytes, 0);
        producers.of(producer, tick).add(tick, messages, bytes, 0);
    }

    /// Returns the producers that sent to the topic within the last day, limited to the `MAX_LISTED` most recent.
    public TopicProducers producersOf(String topic) {
        return new TopicProducers(producers.all().reversed().stream()
                .filter(each -> each.getKey().topic.equals(topic))
                .limit(MAX_LISTED)
                .map(each -> new TopicProducers.Producer(
                        each.getKey().sender,
                        each.getKey().host,
                        perSecond(each.getValue()),
                        span(each.getValue(), Window.DAY, TrafficKind.MESSAGES).sum()))
                .toList());
    }

    /// Counts a pull that returned messages and took `millis`.
    public void got(String group, QueueKey queue, int messages, long bytes, long millis) {
        var topic = queue.topic();
        got.add(tick, messages, bytes, millis);
        queueConsumptions.of(new QueueConsumption(group, queue), tick).add(tick, messages, bytes, millis);
        if (!Names.isSystemTopic(topic)) gotByUsers.add(tick, messages, bytes, millis);
        consumptions.of(new Consumption(group, topic), tick).add(tick, messages, bytes, millis);
    }

    public void sentBack(String group, String topic) {
        sentBack.of(new Consumption(group, topic), tick).add(tick, 1, 0, 0);
        failures.of(group, tick).add(tick, 1, 0, 0);
    }

    public void acknowledged(String group) {
        endedPops.of(group, tick).add(tick, 1, 0, 0);
    }

    /// Counts messages that were popped again, which means that their previous attempts failed.
    public void redelivered(String group, int messages) {
        if (messages == 0) return;
        endedPops.of(group, tick).add(tick, messages, 0, 0);
        failures.of(group, tick).add(tick, messages, 0, 0);
    }

    /// Returns the number of messages that the group sent back or popped again in the last minute.
    public long failures(String group) {
        return ofMinute(failures.find(group, tick));
    }

    /// Returns the number of messages that the group acknowledged or popped again in the last minute.
    public long endedPops(String group) {
        return ofMinute(endedPops.find(group, tick));
    }

    /// Returns the number of the topic's messages that the group received in the last minute.
    public long gotCount(String group, String topic) {
        return ofMinute(consumptions.find(new Consumption(group, topic), tick));
    }

    /// Returns up to `max` groups with the most failures in the last minute.
    public List<String> groupsWithFailures(int max) {
        return failures.all().stream()
                .map(each -> Map.entry(each.getKey(), ofMinute(each.getValue())))
                .filter(each -> each.getValue() > 0)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(max)
                .map(Map.Entry::getKey)
                .toList();
    }

    private long ofMinute(@Nullable RollingCounts counts) {
        return counts == null
                ? 0
                : span(counts, Window.MINUTE, TrafficKind.MESSAGES).sum();
    }

    /// Removes a deleted topic's statistics, so that a new topic of the same name starts from zero.
    public void topicDeleted(String topic) {
        topics.forget(topic::equals);
        producers.forget(one -> one.topic.equals(topic));
        consumptions.forget(one -> one.topic().equals(topic));
        sentBack.forget(one -> one.topic().equals(topic));
        queueConsumptions.forget(one -> one.queue().topic().equals(topic));
    }

    /// Creates a search for the busiest topics, senders and groups of the last day. The topic ranking excludes
    /// retry, dead-letter and system topics.
    public DayTrafficSearch ofDay() {
        return new DayTrafficSearch(
                topics.all().stream()
                        .filter(each -> !isInternal(each.getKey()))
                        .map(each -> new Counted(each.getKey(), each.getValue()))
                        .toList(),
                senders.all().stream()
                        .map(each -> new Counted(each.getKey(), each.getValue()))
                        .toList(),
                consumptions.all().stream()
                        .map(each -> new Counted(each.getKey().group(), each.getValue()))
                        .toList(),
                tick);
    }

    private static boolean isInternal(String topic) {
        return Names.isSystemTopic(topic) || Names.groupOf(topic).isPresent();
    }

    /// Returns the messages per second produced to the topic over the last minute.
    public double putPerSecond(String topic) {
        return perSecond(topics.find(topic, tick));
    }

    /// Returns the messages per second that the group received from the topic over the last minute.
    public double gotPerSecond(String group, String topic) {
        return perSecond(consumptions.find(new Consumption(group, topic), tick));
    }

    private double perSecond(@Nullable RollingCounts counts) {
        return counts == null
                ? 0
                : span(counts, Window.MINUTE, TrafficKind.MESSAGES).tps();
    }

    /// Returns the topic's produce statistics, or empty if it had no recent traffic.
    public Optional<BrokerStats> ofTopic(String topic, TrafficKind figure) {
        return stats(topics.find(topic, tick), figure);
    }

    /// Returns the group's consume statistics for the topic, or empty if there was no recent traffic.
    public Optional<BrokerStats> ofConsumer(String group, String topic, TrafficKind figure) {
        return stats(consumptions.find(new Consumption(group, topic), tick), figure);
    }

    /// Returns the group's consume statistics for the queue, or empty if there was no recent traffic.
    public Optional<BrokerStats> ofConsumer(String group, QueueKey queue, TrafficKind figure) {
        return stats(queueConsumptions.find(new QueueConsumption(group, queue), tick), figure);
    }

    /// Returns the statistics of the topic's messages that the group sent back, or empty if there were none
    /// recently.
    public Optional<BrokerStats> ofSentBack(String group, String topic) {
        return stats(sentBack.find(new Consumption(group, topic), tick), TrafficKind.MESSAGES);
    }

    /// Returns the statistics of all produced messages.
    public BrokerStats ofPut(boolean withSystemTopics) {
        return figures(withSystemTopics ? put : putByUsers, TrafficKind.MESSAGES);
    }

    /// Returns the statistics of all consumed messages.
    public BrokerStats ofGot(boolean withSystemTopics) {
        return figures(withSystemTopics ? got : gotByUsers, TrafficKind.MESSAGES);
    }

    private Optional<BrokerStats> stats(@Nullable RollingCounts counts, TrafficKind figure) {
        return counts == null ? Optional.empty() : Optional.of(figures(counts, figure));
    }

    private BrokerStats figures(RollingCounts counts, TrafficKind figure) {
        return new BrokerStats(
                span(counts, Window.MINUTE, figure),
                span(counts, Window.HOUR, figure),
                span(counts, Window.DAY, figure));
    }

    private BrokerStats.Span span(RollingCounts counts, Window window, TrafficKind figure) {
        double ticks = ticks();
        var sums = counts.sums(window, (int) ticks, ticks % 1);
        long sum = switch (figure) {
            case MESSAGES -> sums.messages();
            case BYTES -> sums.bytes();
            case MILLIS -> sums.millis();
        };
        return new BrokerStats.Span(sum, sum / sums.seconds(), sums.calls() == 0 ? 0 : (double) sum / sums.calls());
    }

    /// Returns the time since startup, in units of `Window.TICK`.
    private double ticks() {
        return (double) (clock.nanos() - startNanos) / Window.TICK.toNanos();
    }
}
