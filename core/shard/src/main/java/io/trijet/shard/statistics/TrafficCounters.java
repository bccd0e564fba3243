// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import io.trijet.environment.Clock;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.storage.index.QueueKey;
import java.util.List;

/// The message counters of one shard on this node since the process started, for tools; the metrics expose the same
/// values.
///
/// Owned by the shard's lane.
public final class TrafficCounters {
    private final Clock clock;
    private final TrafficStatistics statistics;
    private final DayTotals days;
    private final QueueReaders readers;
    private final TrafficMemory memory;
    private final SampledTotal in = new SampledTotal();
    private final SampledTotal out = new SampledTotal();
    private final SampledTotal foundPulls = new SampledTotal();
    private final SampledTotal missedPulls = new SampledTotal();
    private final SampledTotal pulls = new SampledTotal();
    private final SampledTotal delayed = new SampledTotal();
    private final SampledTotal delivered = new SampledTotal();
    private final List<SampledTotal> totals = List.of(in, out, pulls, foundPulls, missedPulls, delayed, delivered);
    private long bytesIn;
    private long longestPullMillis;

    public TrafficCounters(Clock clock, TrafficMemory memory) {
        this.memory = memory;
        readers = new QueueReaders(memory);
        this.clock = clock;
        statistics = new TrafficStatistics(clock, memory);
        days = new DayTotals(clock);
    }

    /// One request's messages were appended to this topic: to one of the broker's own if they wait there, and once
    /// more to the real one when they arrive.
    public void in(String topic, int messages, long bytes) {
        in.add(messages);
        bytesIn += bytes;
        statistics.put(topic, messages, bytes);
        if (!Names.isSystemTopic(topic)) days.in(messages);
        if (topic.equals(Names.TIMER_TOPIC) || topic.equals(Names.SCHEDULE_TOPIC)) delayed.add(messages);
    }

    /// The same messages came from this producer.
    public void sentBy(TrafficStatistics.Producer producer, int messages, long bytes) {
        statistics.sentBy(producer, messages, bytes);
    }

    /// A message that waited for its time arrived in its topic.
    public void delivered(String topic, long bytes) {
        delivered.add(1);
        in(topic, 1, bytes);
    }

    /// A consumer of the group could not process a message, and this copy was appended, possibly with a delay.
    public void sentBack(String group, MessageDraft copy, long bytes) {
        var origin = copy.properties().get(PropertyNames.RETRY_TOPIC).orElseThrow();
        statistics.sentBack(group, origin);
        in(copy.topic(), 1, bytes);
    }

    /// One pull was answered with messages, whose reading began at `begunNanos`.
    public void out(String group, QueueKey queue, int messages, long bytes, long begunNanos) {
        long millis = (clock.nanos() - begunNanos) / 1_000_000;
        out.add(messages);
        pulls.add(1);
        foundPulls.add(1);
        longestPullMillis = Math.max(longestPullMillis, millis);
        statistics.got(group, queue, messages, bytes, millis);
        if (!Names.isSystemTopic(queue.topic())) days.out(messages);
    }

    /// One pull was answered without messages.
    public void missed() {
        pulls.add(1);
        missedPulls.add(1);
    }

    /// Every second.
    public void sample() {
        totals.forEach(SampledTotal::sample);
        statistics.sample();
        readers.trim();
        days.look();
    }

    /// The replica is closed: its memory returns to the budget.
    public void close() {
        memory.account().set(0);
    }

    /// Messages that were appended.
    public SampledTotal in() {
        return in;
    }

    /// Messages that were appended to wait for their time.
    public SampledTotal delayed() {
        return delayed;
    }

    /// Those whose time came.
    public SampledTotal delivered() {
        return delivered;
    }

    /// Messages that were handed to consumers.
    public SampledTotal out() {
        return out;
    }

    /// Pulls that were answered.
    public SampledTotal pulls() {
        return pulls;
    }

    /// Those that were answered with messages.
    public SampledTotal foundPulls() {
        return foundPulls;
    }

    /// Those that were answered without.
    public SampledTotal missedPulls() {
        return missedPulls;
    }

    public long bytesIn() {
        return bytesIn;
    }

    /// The longest time that reading one answer's messages took.
    public long longestPullMillis() {
        return longestPullMillis;
    }

    /// By topic and consumer group, over the last minute, hour and day.
    public TrafficStatistics statistics() {
        return statistics;
    }

    public QueueReaders readers() {
        return readers;
    }

    /// By days.
    public DayTotals days() {
        return days;
    }
}
