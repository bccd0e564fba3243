// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.Appender;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.Catalog;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.kept.KeptArchive;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Decides the position from which the messages of a topic with its own retention are served. Only the leader decides,
/// by its clock, and logs the result (`TOPIC_START`), so all replicas serve the same messages and none serves an
/// expired one again.
///
/// A topic may have a time limit (`reserve.time`), a size limit (`reserve.size`) or both, in which case the first one
/// exceeded applies (`TopicExpiry`).
///
/// The messages of a topic whose start lies below the log's are kept outside the log (`MessageKeeper`). A topic with a
/// longer retention therefore gets a start position before the log loses any of its messages. So does a topic that
/// inherits its retention (`InheritedRetention`), but only while it has a message that is needed.
///
/// Owned by the shard's lane. Does nothing if no topic has its own retention.
public final class TopicRetention {
    /// How long a topic's old messages are still retained after its retention setting disappears. The setting may
    /// only seem to be gone because this node's metadata is stale.
    private static final long STALE_CATALOG_GRACE_NANOS = Duration.ofMinutes(10).toNanos();

    /// The shard components that topic retention uses. `isCatalogKnown` reports whether the topic metadata has been
    /// loaded, and `isCatalogCurrent` whether it is also known to be up to date.
    public record Sources(
            Log log,
            ConsumeQueues queues,
            StoreTimes times,
            KeptArchive archive,
            Appender appender,
            Supplier<BrokerState> state,
            Supplier<? extends Catalog> catalog,
            BooleanSupplier isCatalogKnown,
            BooleanSupplier isCatalogCurrent) {}

    private final ShardContext context;
    private final Sources sources;
    private final TopicStartLog starts;
    private final RetentionTimes times;
    private final TopicSizes sizes;
    private final TopicExpiry expiry;
    private final InheritedRetention inherited;
    private final NeededPositions neededPositions;
    /// The log position at which the current leadership started.
    private long leadsFrom = -1;
    /// For each topic that has a start position but no retention of its own, the time when this was first noticed.
    private final Map<String, Long> orphanedSinceNanos = new HashMap<>();

    public TopicRetention(ShardContext context, ClusterRetention cluster, Sources sources) {
        this.context = context;
        this.sources = sources;
        starts = new TopicStartLog(context, sources);
        times = new RetentionTimes(cluster, starts);
        sizes = new TopicSizes(context, sources.appender::termScope, sources.queues, starts::begin);
        expiry = new TopicExpiry(context, sources, times, starts, sizes, this::mayExpire);
        inherited = new InheritedRetention(sources.queues, sources.state);
        neededPositions = new NeededPositions(sources.appender::termScope, sources.queues);
    }

    Sources sources() {
        return sources;
    }

    public void everySecond() {
        expiry.everySecond();
    }

    private boolean mayExpire() {
        if (!isReady() || (!times.hasAny() && sizes.isEmpty())) return false;
        // A node that was down may have missed an increase of a topic's retention. Another event loop may have
        // published it just now, so the catalog is read again.
        return sources.isCatalogCurrent.getAsBoolean() && isReady();
    }

    /// Called on the leader before the log is deleted below `position`. Topics with a longer retention must not
    /// lose messages, so this logs a separate start position for each of them. It also clears the start positions
    /// that other topics no longer need. Returns false if this cannot be done yet, and the deletion must wait.
    public boolean logBegins(long position) {
        if (!isReady()) return false;
        long before = starts.logStart();
        var found = new TreeMap<String, Long>();
        for (var topic : times.topics())
            if (times.isKeptLonger(topic) && starts.start(topic) == TopicStarts.OF_THE_LOG)
                found.put(topic, starts.begin(topic));
        starts.all().forEach((topic, start) -> {
            // Each leader logs all topic starts again once, because a replica may have lost one in a
            // truncation.
            if (!starts.hasMovedLogStart() && start != TopicStarts.OF_THE_LOG) found.put(topic, start);
            boolean isOver =
                    start != TopicStarts.OF_THE_LOG && start < position && !isKeptOutsideLog(topic, start, before);
            if (isOver && !isInGracePeriod(topic, start >= before)) found.put(topic, TopicStarts.OF_THE_LOG);
        });
        boolean isKnown = true;
        if (times.hasAny()) for (var heir : inherited.inheritingTopics()) isKnown &= keepNeeded(heir, position, found);
        if (!isKnown || !starts.log(found)) return false;
        neededPositions.forget();
        orphanedSinceNanos.keySet().removeIf(topic -> starts.start(topic) == TopicStarts.OF_THE_LOG);
        starts.logBegins(position);
        return true;
    }

    /// Returns whether a topic with a longer retention may still have messages below the log start, `position`.
    /// This is not known until the record that set that log start is indexed, because the topics' own start
    /// positions are logged just before it. Until then, returns true.
    public static boolean mayKeepBelow(ConsumeQueues queues, long position) {
        return queues.logStart() < position
                || queues.topicStarts().values().stream().anyMatch(start -> start <= queues.logStart());
    }

    /// Protects the messages still needed in a retry topic or similar topic, `heir`, before the log is deleted
    /// below `position`. If the deletion would reach the first such message, the topic gets its own start position
    /// there. Otherwise it needs none. Any change is added to `found`. Returns false while that message's position
    /// is being loaded.
    private boolean keepNeeded(String heir, long position, Map<String, Long> found) {
        if (!times.inherits(heir)) return true;
        orphanedSinceNanos.remove(heir);
        if (starts.begin(heir) >= position) return true;
        var neededFrom = inherited.neededFrom(heir, starts.logStart(), neededPositions);
        if (neededFrom.isEmpty()) return false;
        long needed = Math.max(starts.begin(heir), neededFrom.getAsLong());
        long start = needed < position ? needed : TopicStarts.OF_THE_LOG;
        if (start != starts.start(heir)) found.put(heir, start);
        return true;
    }

    /// Returns whether the topic's messages are kept outside the log. Messages that are already kept stay until
    /// they expire, even if the log's retention has since become longer.
    private boolean isKeptOutsideLog(String topic, long start, long logStart) {
        return times.isKeptLonger(topic) || times.inherits(topic) || (times.hasOwn(topic) && start < logStart);
    }

    private boolean isReady() {
        if (sources.appender.leadsFrom() != leadsFrom) {
            leadsFrom = sources.appender.leadsFrom();
            starts.forget();
            times.forget();
            sizes.forget();
            expiry.forget();
            neededPositions.forget();
        }
        // Previous leaders may have logged a start that is not indexed yet.
        boolean isReady = sources.appender.mayFreeSpace()
                && sources.queues.position() >= leadsFrom
                && sources.isCatalogKnown.getAsBoolean();
        starts.forgetIndexed();
        if (isReady) refreshFrom(sources.catalog.get());
        return isReady;
    }

    private void refreshFrom(Catalog catalog) {
        times.refreshFrom(catalog).ifPresent(maxBytes -> {
            sizes.limit(maxBytes);
            orphanedSinceNanos.keySet().removeAll(times.topics());
        });
    }

    /// Returns the first offset to retain for each queue whose retention exceeds the log's. The result is the same
    /// on the leader and on followers.
    public Map<QueueKey, Long> firstKeptOffsets() {
        var catalog = sources.catalog.get();
        var offsets = new TreeMap<QueueKey, Long>();
        if (!times.isLongerThanTheLog(RetentionTimes.longestMillis(catalog))) return offsets;
        for (var queue : sources.queues.ranges().keySet()) {
            var topic = catalog.topic(queue.topic());
            long own = topic == null ? 0 : RetentionTimes.ownMillis(topic);
            if (times.isLongerThanTheLog(own)) offsets.put(queue, 0L);
            else if (own == 0 && InheritedRetention.isHeir(queue.topic()))
                offsets.put(queue, inherited.firstNeeded(queue));
        }
        return offsets;
    }

    /// Returns whether the topic's old messages must still be retained because its retention setting disappeared
    /// only recently; this node's metadata may be stale. `isInLog` is true if all of the topic's messages are still
    /// in the commit log.
    private boolean isInGracePeriod(String topic, boolean isInLog) {
        if (times.hasOwn(topic) || (isInLog && sizes.isLimited(topic))) return false;
        long now = context.clock().nanos();
        return now - orphanedSinceNanos.computeIfAbsent(topic, _ -> now) < STALE_CATALOG_GRACE_NANOS;
    }
}
