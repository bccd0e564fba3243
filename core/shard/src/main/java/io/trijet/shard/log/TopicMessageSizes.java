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
    /// For so long after a question the answer is kept new.
    private static final long INTEREST_NANOS = Duration.ofMinutes(1).toNanos();
    /// Between two rounds through all topics.
    private static final long REST_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long STEP_NANOS = Duration.ofNanos(500_000).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(5).toNanos();
    /// Of one step, at most.
    private static final Tunable STEP_TOPICS = new Tunable("TopicMessageSizes.STEP_TOPICS", 100, 1);
    /// Messages of a topic that are looked at, evenly spread over all that it has.
    private static final int SAMPLES = 16;

    private final ShardContext context;
    private final Log log;
    private final ConsumeQueues queues;
    private volatile Map<String, Integer> averages = Map.of();
    private volatile boolean isAsked;
    private long interestUntilNanos = Long.MIN_VALUE;
    private long restUntilNanos = Long.MIN_VALUE;
    private boolean isUnderWay;
    /// What is left of the round that is under way, and what it has found.
    private SortedMap<QueueKey, QueueRange> left = Collections.emptySortedMap();

    private Map<String, Integer> found = new HashMap<>();

    public TopicMessageSizes(ShardContext context, Log log, ConsumeQueues queues) {
        this.context = context;
        this.log = log;
        this.queues = queues;
    }

    /// Average sizes, by topic. Any thread. The first questions find none: it takes a second or more.
    public Map<String, Integer> averages() {
        isAsked = true;
        return averages;
    }

    /// On the lane.
    public void everySecond() {
        long now = context.clock().nanos();
        if (isAsked) {
            isAsked = false;
            interestUntilNanos = now + INTEREST_NANOS;
        }
        if (isUnderWay || now >= interestUntilNanos || now < restUntilNanos) return;
        isUnderWay = true;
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
            look(topic, QueueKey.ofTopic(left, topic));
            left = left.tailMap(new QueueKey(topic + '\0', Integer.MIN_VALUE));
        }
        context.after(PAUSE_NANOS, this::step);
    }

    private void end() {
        isUnderWay = false;
        restUntilNanos = context.clock().nanos() + REST_NANOS;
        averages = Collections.unmodifiableMap(found);
        found = new HashMap<>();
    }

    private void look(String topic, SortedMap<QueueKey, QueueRange> ranges) {
        long count =
                ranges.values().stream().mapToLong(TopicMessageSizes::count).sum();
        long bytes = 0;
        int looked = 0;
        int sample = 0;
        long before = 0;
        for (var queue : ranges.entrySet()) {
            long end = before + count(queue.getValue());
            for (; sample < SAMPLES && place(sample, count) < end; sample++) {
                int size = size(queue.getKey(), queue.getValue().minOffset() + place(sample, count) - before);
                bytes += size;
                if (size > 0) looked++;
            }
            before = end;
        }
        if (looked > 0) found.put(topic, (int) (bytes / looked));
    }

    private static long count(QueueRange range) {
        return range.maxOffset() - range.minOffset();
    }

    /// Of so many messages, the one that this sample looks at.
    private static long place(int sample, long count) {
        return count * (2 * sample + 1) / (2 * SAMPLES);
    }

    /// 0 if the message is no longer there.
    private int size(QueueKey queue, long queueOffset) {
        try {
            return queues.get(queue, queueOffset).map(entry -> entry.size()).orElse(0);
        } catch (IOException e) {
            throw new UncheckedIOException("sizes of messages in queue " + queue, e);
        }
    }
}
