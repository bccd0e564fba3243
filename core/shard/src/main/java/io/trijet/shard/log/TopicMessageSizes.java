// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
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

    private final ShardContext context;
    private final Log log;
    private final ConsumeQueues queues;
    private volatile Map<String, Integer> averages = Map.of();
    private volatile boolean isRequested;
    private long interestUntilNanos = Long.MIN_VALUE;
    private long nextRoundNanos = Long.MIN_VALUE;
    private boolean isSampling;
    /// The queues that the current round has yet to sample.
    private SortedMap<QueueKey, QueueRange> left = Collections.emptySortedMap();

    private Map<String, Integer> found = new HashMap<>();

    public TopicMessageSizes(ShardContext context, Log log, ConsumeQueues queues) {
        this.context = context;
        this.log = log;
        this.queues = queues;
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
        if (isSampling || now >= interestUntilNanos || now < nextRoundNanos) return;
        isSampling = true;
        left = queues.ranges();
        step();
    }

    private void step() {
        if (!log.isOpen()) return;
        long until = context.clock().nanos() + STEP_NANOS;
        for (int topics = 0;
                topics < context.tuned(STEP_TOPICS) && context.clock().nanos() < until;
                topics++) {
            if (left.isEmpty()) {
                end();
                return;
            }
            var topic = left.firstKey().topic();
            sampleTopic(topic, QueueKey.ofTopic(left, topic));
            left = left.tailMap(new QueueKey(topic + '\0', Integer.MIN_VALUE));
        }
        context.after(PAUSE_NANOS, this::step);
    }

    private void end() {
        isSampling = false;
        nextRoundNanos = context.clock().nanos() + ROUND_INTERVAL_NANOS;
        averages = Collections.unmodifiableMap(found);
        found = new HashMap<>();
    }

    private void sampleTopic(String topic, SortedMap<QueueKey, QueueRange> ranges) {
        long count =
                ranges.values().stream().mapToLong(TopicMessageSizes::count).sum();
        long bytes = 0;
        int sampled = 0;
        int sample = 0;
        long before = 0;
        for (var queue : ranges.entrySet()) {
            long end = before + count(queue.getValue());
            for (; sample < SAMPLES && sampleIndex(sample, count) < end; sample++) {
                int size = size(queue.getKey(), queue.getValue().minOffset() + sampleIndex(sample, count) - before);
                bytes += size;
                if (size > 0) sampled++;
            }
            before = end;
        }
        if (sampled > 0) found.put(topic, (int) (bytes / sampled));
    }

    private static long count(QueueRange range) {
        return range.maxOffset() - range.minOffset();
    }

    /// Returns the index of the message, out of `count`, to read for this sample.
    private static long sampleIndex(int sample, long count) {
        return count * (2 * sample + 1) / (2 * SAMPLES);
    }

    /// Returns the message's size, or 0 if it has been deleted.
    private int size(QueueKey queue, long queueOffset) {
        try {
            return queues.get(queue, queueOffset).map(entry -> entry.size()).orElse(0);
        } catch (IOException e) {
            throw new UncheckedIOException("sizes of messages in queue " + queue, e);
        }
    }
}
