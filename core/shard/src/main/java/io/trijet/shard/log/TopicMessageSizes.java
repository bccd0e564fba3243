// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// The approximate size of a message of each topic, for operators who want to know which topics are large.
///
/// Readable from any thread. While the sizes are being requested, the shard's lane samples a few consume queue entries
/// of each topic, in short steps with pauses; otherwise it reads nothing.
public final class TopicMessageSizes {
    /// How long sampling continues after the last call of `averages`.
    private static final long INTEREST_NANOS = Duration.ofMinutes(1).toNanos();
    /// The pause between two sampling rounds over all topics.
    private static final long ROUND_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long STEP_NANOS = Duration.ofNanos(500_000).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(5).toNanos();
    /// The maximum number of topics sampled in one step.
    private static final Tunable STEP_TOPICS = new Tunable("TopicMessageSizes.STEP_TOPICS", 100, 1);
    /// The number of messages sampled per topic, evenly spread over its stored messages.
    private static final int SAMPLES = 16;

    private record Sample(QueueKey queue, long queueOffset) {}

    private final ShardContext context;
    private final ConsumeQueues queues;
    private final Job sampling;
    private volatile Map<String, Integer> averages = Map.of();
    private volatile boolean isRequested;
    private long interestUntilNanos = Long.MIN_VALUE;
    private long nextRoundNanos = Long.MIN_VALUE;
    /// The queues that the current round has yet to sample.
    private SortedMap<QueueKey, QueueRange> left = Collections.emptySortedMap();

    private Map<String, Integer> found = new HashMap<>();

    public TopicMessageSizes(ShardContext context, ConsumeQueues queues) {
        this.context = context;
        this.queues = queues;
        sampling = Job.in(context.lane(), "sampling message sizes", ReadPriority.BACKGROUND, this::step);
    }

    /// Returns the average message size by topic. Thread-safe. The result is empty at first, because sampling
    /// starts on demand and takes a second or more.
    public Map<String, Integer> averages() {
        isRequested = true;
        return averages;
    }

    /// Starts a sampling round if one is due. Must be called on the shard's lane.
    public void everySecond() {
        long now = context.clock().nanos();
        if (isRequested) {
            isRequested = false;
            interestUntilNanos = now + INTEREST_NANOS;
        }
        if (sampling.isActive() || now >= interestUntilNanos || now < nextRoundNanos) return;
        left = queues.ranges();
        sampling.run();
    }

    private Job.Next step() throws IOException, ColdReadException {
        long until = context.clock().nanos() + STEP_NANOS;
        for (int topics = 0;
                topics < context.tuned(STEP_TOPICS) && context.clock().nanos() < until;
                topics++) {
            if (left.isEmpty()) {
                end();
                return Job.Next.DONE;
            }
            var topic = left.firstKey().topic();
            sampleTopic(topic, QueueKey.ofTopic(left, topic));
            left = left.tailMap(new QueueKey(topic + '\0', Integer.MIN_VALUE));
        }
        return new Job.Next.At(context.clock().nanos() + PAUSE_NANOS);
    }

    private void end() {
        nextRoundNanos = context.clock().nanos() + ROUND_INTERVAL_NANOS;
        averages = Collections.unmodifiableMap(found);
        found = new HashMap<>();
    }

    private void sampleTopic(String topic, SortedMap<QueueKey, QueueRange> ranges)
            throws IOException, ColdReadException {
        var sizes = new IntSummaryStatistics();
        CachedReads.attemptEach(
                samples(ranges),
                sample -> queues.get(sample.queue, sample.queueOffset).ifPresent(entry -> sizes.accept(entry.size())));
        if (sizes.getCount() > 0) found.put(topic, (int) sizes.getAverage());
    }

    private static List<Sample> samples(SortedMap<QueueKey, QueueRange> ranges) {
        long count =
                ranges.values().stream().mapToLong(TopicMessageSizes::count).sum();
        var samples = new ArrayList<Sample>();
        long before = 0;
        for (var queue : ranges.entrySet()) {
            long end = before + count(queue.getValue());
            for (int i = samples.size(); i < SAMPLES && sampleIndex(i, count) < end; i++)
                samples.add(new Sample(queue.getKey(), queue.getValue().minOffset() + sampleIndex(i, count) - before));
            before = end;
        }
        return samples;
    }

    private static long count(QueueRange range) {
        return range.maxOffset() - range.minOffset();
    }

    /// Returns the index of the message, out of `count`, to read for this sample.
    private static long sampleIndex(int sample, long count) {
        return count * (2 * sample + 1) / (2 * SAMPLES);
    }
}
