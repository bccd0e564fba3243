// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.cluster.retention.ComparedSetting;
import io.trijet.cluster.retention.DeletionForecasts;
import io.trijet.cluster.retention.RetentionAgreement;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.QueryCaller;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.RequestGuard;
import io.trijet.shard.state.Catalog;
import io.trijet.storage.CommitLog;
import io.trijet.storage.Retention;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.PositionSearch;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the messages of a shard that the current retention keeps and a shorter one would delete now. Topics that are
/// kept longer than the log lose none. Runs on the shard's lane, a few queues at a time.
public final class DeletionCount implements DeletionForecasts.Forecast {
    private static final Logger logger = LoggerFactory.getLogger(DeletionCount.class);

    /// The number of queues that one step counts. Their cold reads are loaded in parallel.
    private static final Tunable STEP_QUEUES = new Tunable("DeletionCount.STEP_QUEUES", 32, 1);

    private final ShardContext context;
    private final ClusterRetention cluster;
    private final CommitLog log;
    private final DelayedSpace delayed;
    private final ConsumeQueues queues;
    private final Supplier<? extends Catalog> catalog;
    private final InheritedRetention inherited;

    /// A request to count the messages that would be deleted if the log's retention were shortened to `logMillis`.
    /// They lie in the log range `[from, to)`. Topics with a longer retention of their own are not counted. If
    /// `keepsHeirs` is true, neither are unconsumed retries and similar messages; see `InheritedRetention`.
    private record Query(long from, long to, long logMillis, boolean keepsHeirs, QueryCaller<Long> answer) {}

    public DeletionCount(
            ShardContext context,
            ClusterRetention cluster,
            CommitLog log,
            DelayedSpace delayed,
            TopicRetention retention) {
        var topics = retention.sources();
        this.context = context;
        this.cluster = cluster;
        this.log = log;
        this.delayed = delayed;
        queues = topics.queues();
        catalog = topics.catalog();
        inherited = new InheritedRetention(queues, topics.state());
    }

    @Override
    public void count(RetentionAgreement after, QueryCaller<Long> messages) {
        context.lane().post(() -> guard(messages, () -> begin(after, messages)), messages::failed);
    }

    private void begin(RetentionAgreement after, QueryCaller<Long> messages) {
        var now = cluster.limits();
        long logMillis = after.smallestKnown(ComparedSetting.RETENTION);
        long longestMillis = RetentionTimes.longestMillis(catalog.get());
        boolean keepsHeirs =
                longestMillis > logMillis && longestMillis >= now.keep().toMillis();
        var query = new Query(startBy(now), startBy(after.limits(now)), logMillis, keepsHeirs, messages);
        if (query.to <= query.from) messages.accept(0L);
        else countAll(query);
    }

    private void guard(QueryCaller<Long> caller, Runnable step) {
        if (!RequestGuard.outsideShards(context.lane()).run("retention preview", step)) caller.failed();
    }

    private long startBy(Retention.Limits limits) {
        return Retention.deleteBelow(delayed.widen(limits), log.segments(), false, Long.MAX_VALUE);
    }

    /// Counts all queues. If the log is closed or unreadable, no result is delivered, and the caller
    /// reports the number as unknown.
    private void countAll(Query query) {
        Job.in(context.lane(), "counting messages", ReadPriority.BACKGROUND, new Counting(query))
                .guardedBy(step -> guard(query.answer, step))
                .whenUnreadable(
                        e -> logger.warn("messages cannot be counted why={} broker={}", e.getMessage(), context.name()))
                .run();
    }

    private final class Counting implements Job.Step {
        private final Query query;
        private final Iterator<QueueKey> unvisited = queues.ranges().keySet().iterator();
        private final ArrayDeque<QueueKey> uncounted = new ArrayDeque<>();
        private long sum;

        Counting(Query query) {
            this.query = query;
        }

        @Override
        public Job.Next run() throws IOException, ColdReadException {
            while (uncounted.size() < context.tuned(STEP_QUEUES) && unvisited.hasNext())
                uncounted.add(unvisited.next());
            CachedReads.attemptEach(List.copyOf(uncounted), queue -> {
                sum += count(query, queue);
                uncounted.remove(queue);
            });
            if (unvisited.hasNext()) return Job.Next.MORE;
            query.answer.accept(sum);
            return Job.Next.DONE;
        }
    }

    private long count(Query query, QueueKey queue) throws IOException {
        var topic = catalog.get().topic(queue.topic());
        if (topic == null || RetentionTimes.ownMillis(topic) > query.logMillis) return 0;
        long end = offsetAt(queue, query.to);
        if (query.keepsHeirs && InheritedRetention.isHeir(queue.topic()) && RetentionTimes.ownMillis(topic) == 0)
            end = Math.min(end, inherited.firstNeeded(queue));
        return Math.max(0, end - offsetAt(queue, query.from));
    }

    /// Returns the first queue offset that is served from the log and whose record lies at or above `position`.
    private long offsetAt(QueueKey queue, long position) throws IOException {
        long low = Math.max(queues.minOffset(queue), queues.firstInLog(queue));
        return PositionSearch.firstAtOrAbove(queues, queue, low, position);
    }
}
