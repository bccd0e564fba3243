// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the start of each topic that has a size limit (`TopicSize`).
///
/// Owned by the shard's lane, which counts in short steps with pauses. A new leader recounts from the oldest message:
/// until it is done a topic may exceed its limit, but none is ever trimmed too far.
final class TopicSizes {
    private static final Logger logger = LoggerFactory.getLogger(TopicSizes.class);
    private static final long STEP_NANOS = Duration.ofNanos(500_000).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(2).toNanos();
    private static final Tunable READ_AHEAD_BYTES = new Tunable("TopicSizes.READ_AHEAD_BYTES", 64 << 10, 0);
    /// The number of messages counted between two clock reads.
    private static final Tunable BATCH_MESSAGES = new Tunable("TopicSizes.BATCH_MESSAGES", 256, 1);
    /// The maximum number of messages counted in one step.
    private static final Tunable STEP_MESSAGES = new Tunable("TopicSizes.STEP_MESSAGES", 16_384, 16);

    private final ShardContext context;
    private final ConsumeQueues queues;
    private final ToLongFunction<String> begins;
    private final Map<String, TopicCount> counts = new TreeMap<>();
    private final ArrayDeque<TopicCount> waiting = new ArrayDeque<>();
    private final int batchMessages;
    private final int stepMessages;
    private final Job counting;
    /// The topic being counted; null between topics.
    private @Nullable TopicCount current;

    /// Creates the instance. `begins` returns the position below which a topic's messages are no longer served.
    TopicSizes(ShardContext context, Supplier<Scope> term, ConsumeQueues queues, ToLongFunction<String> begins) {
        stepMessages = context.tuned(STEP_MESSAGES);
        batchMessages = context.tuned(BATCH_MESSAGES);
        this.context = context;
        this.queues = queues;
        this.begins = begins;
        counting = Job.inEach(term, "measuring topics", ReadPriority.BACKGROUND, this::step)
                .readingAhead(() -> context.tuned(READ_AHEAD_BYTES));
    }

    /// Sets the size limits by topic. A topic whose limit is unchanged keeps its count.
    void limit(Map<String, Long> maxBytes) {
        counts.values().removeIf(known -> known.size().maxBytes() != maxBytes.getOrDefault(known.topic(), -1L));
        maxBytes.forEach((topic, max) -> counts.computeIfAbsent(topic, _ -> new TopicCount(queues, topic, max)));
    }

    boolean isEmpty() {
        return counts.isEmpty();
    }

    boolean isLimited(String topic) {
        return counts.containsKey(topic);
    }

    /// Discards the measured sizes of all topics. Called when this node becomes the leader again, because they may
    /// be out of date.
    void forget() {
        counts.clear();
        waiting.clear();
        current = null;
    }

    /// Starts counting the messages added since the last round, unless a round is in progress.
    void count() {
        if (current != null || !waiting.isEmpty()) return;
        waiting.addAll(counts.values());
        counting.run();
    }

    /// Calls `action` for each topic that has exceeded its size limit, passing the log position below which the
    /// topic's messages must be deleted.
    void forEachStart(ObjLongConsumer<String> action) {
        for (var count : counts.values()) count.size().start().ifPresent(start -> action.accept(count.topic(), start));
    }

    private Job.Next step() throws IOException, ColdReadException {
        long until = context.clock().nanos() + STEP_NANOS;
        for (int counted = 0; counted < stepMessages && context.clock().nanos() < until; counted += batchMessages)
            if (!countBatch()) return Job.Next.DONE;
        return new Job.Next.At(context.clock().nanos() + PAUSE_NANOS);
    }

    /// Counts the next batch of messages. Returns false if no work remains.
    private boolean countBatch() throws IOException, ColdReadException {
        var count = current == null ? waiting.poll() : current;
        if (count == null) return false;
        try {
            if (current == null) count.begin(begins.applyAsLong(count.topic()));
            current = count;
            if (!count.countSome(batchMessages)) current = null;
        } catch (CorruptRecordException e) {
            current = null;
            logger.warn(
                    "measuring a topic is blocked by a corrupt index: {} topic={} node={}",
                    e.getMessage(),
                    count.topic(),
                    context.config().self());
        }
        return true;
    }
}
