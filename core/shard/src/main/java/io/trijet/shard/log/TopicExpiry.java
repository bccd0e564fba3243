// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.shard.ShardContext;
import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the start of each topic past the messages that exceed its time limit (`reserve.time`) or its size limit
/// (`reserve.size`).
///
/// Owned by the shard's lane, and used on the leader. Checks some topics each second.
final class TopicExpiry {
    private static final Logger logger = LoggerFactory.getLogger(TopicExpiry.class);

    /// The time limit for one round of retention checks; the remaining topics are checked in the next second.
    private static final long STEP_NANOS = Duration.ofMillis(1).toNanos();

    private final ShardContext context;
    private final TopicRetention.Sources sources;
    private final RetentionTimes times;
    private final TopicStartLog starts;
    private final TopicSizes sizes;
    private final InheritedRetention inherited;
    private final BooleanSupplier mayExpire;
    private final Job searching;
    private final ArrayDeque<String> left = new ArrayDeque<>();
    /// The search for the first topic in `left`, if it has yielded or met a cold read.
    private @Nullable ExpirySearch search;

    private long roundNanos;

    /// Creates the instance. `mayExpire` reports whether this node leads, and knows the current limits.
    TopicExpiry(
            ShardContext context,
            TopicRetention.Sources sources,
            RetentionTimes times,
            TopicStartLog starts,
            TopicSizes sizes,
            BooleanSupplier mayExpire) {
        this.context = context;
        this.sources = sources;
        this.times = times;
        this.starts = starts;
        this.sizes = sizes;
        this.mayExpire = mayExpire;
        inherited = new InheritedRetention(sources.queues(), sources.state());
        searching =
                Job.inEach(sources.appender()::termScope, "retention of topics", ReadPriority.BACKGROUND, this::step);
        roundNanos = context.clock().nanos();
    }

    /// Discards the search of an earlier term.
    void forget() {
        search = null;
    }

    void everySecond() {
        if (!mayExpire.getAsBoolean()) return;
        long now = context.clock().nanos();
        if (left.isEmpty() && now - roundNanos >= context.config().limits().get(Limit.RETENTION_INTERVAL)) {
            roundNanos = now;
            left.addAll(times.topics());
            sources.queues().topicStarts().keySet().stream()
                    .filter(times::inherits)
                    .forEach(left::add);
            sizes.count();
        }
        if (!left.isEmpty()) searching.run();
        var found = new TreeMap<String, Long>();
        sizes.forEachStart((topic, start) -> {
            if (start > starts.begin(topic)) found.put(topic, start);
        });
        starts.log(found);
    }

    private Job.Next step() throws IOException, ColdReadException {
        if (!mayExpire.getAsBoolean()) return Job.Next.DONE;
        long beganNanos = context.clock().nanos();
        var found = new TreeMap<String, Long>();
        try {
            while (!left.isEmpty() && context.clock().nanos() - beganNanos < STEP_NANOS) {
                if (!advanceStart(left.getFirst(), found)) return Job.Next.MORE;
                left.removeFirst();
                search = null;
            }
            return Job.Next.DONE;
        } finally {
            // The starts are logged before any wait, in which their topics could be deleted.
            starts.log(found);
        }
    }

    /// Computes a new start position past the topic's expired messages, and adds it to `found`. Returns false if
    /// the search needs another step.
    private boolean advanceStart(String topic, Map<String, Long> found) throws IOException, ColdReadException {
        if (!times.hasOwn(topic) && !times.inherits(topic)) return true;
        long keepMillis = times.keepMillis(topic);
        if (times.isKeptLonger(topic) && starts.start(topic) == TopicStarts.OF_THE_LOG) {
            found.put(topic, starts.begin(topic));
            return true;
        }
        try {
            if (search == null || !search.isFor(topic, keepMillis))
                search = new ExpirySearch(context, sources, topic, keepMillis);
            if (search.step()) return false;
            long end = Math.min(search.result(starts.begin(topic)), inherited.expiresBelow(topic));
            if (end <= starts.begin(topic)) return true;
            // If all needed messages have expired, move the start up to the log's. Only then can the topic
            // be recognized as empty, and its start position be cleared.
            boolean isOver = times.inherits(topic) && CachedReads.attempt(() -> inherited.endsBelow(topic, end));
            found.put(topic, isOver ? Math.max(end, starts.logStart()) : end);
        } catch (CorruptRecordException e) {
            if (e instanceof ArchivedRecordException archived && archived.isBeingFetched()) return true;
            logger.warn(
                    "retention of a topic is blocked by a corrupt record: {} topic={} node={}",
                    e.getMessage(),
                    topic,
                    context.config().self());
        }
        return true;
    }
}
