// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.cluster.retention.ComparedSetting;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Attributes;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Appender;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.Catalog;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.kept.KeptArchive;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides the position from which the messages of a topic with its own retention are served. Only the leader decides,
/// by its clock, and logs the result (`TOPIC_START`), so all replicas serve the same messages and none serves an
/// expired one again.
///
/// A topic may have a time limit (`reserve.time`), a size limit (`reserve.size`) or both, in which case the first one
/// exceeded applies.
///
/// The messages of a topic whose start lies below the log's are kept outside the log (`MessageKeeper`). A topic with a
/// longer retention therefore gets a start position before the log loses any of its messages. So does a topic that
/// inherits its retention (`InheritedRetention`), but only while it has a message that is needed.
///
/// Owned by the shard's lane. Checks some topics each second, and does nothing if no topic has its own retention.
public final class TopicRetention {
    private static final Logger logger = LoggerFactory.getLogger(TopicRetention.class);

    /// The time limit for one round of retention checks; the remaining topics are checked in the next second.
    private static final long STEP_NANOS = Duration.ofMillis(1).toNanos();
    /// How long a topic's old messages are still retained after its retention setting disappears. The setting may
    /// only seem to be gone because this node's metadata is stale.
    private static final long STALE_CATALOG_GRACE_NANOS = Duration.ofMinutes(10).toNanos();

    /// The size up to which `TOPIC_START` records are appended without checking for free disk space. Records this
    /// small fit into the log's preallocated space even on a full disk.
    private static final long UNCHECKED_BYTES = 1 << 14;

    private static final Tunable MAX_PER_RECORD = new Tunable("TopicRetention.MAX_PER_RECORD", 500, 1);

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
    private final ClusterRetention cluster;
    private final Sources sources;
    /// The retention time in milliseconds of each topic that has its own, as of the catalog's `topicsVersion`.
    private final SortedMap<String, Long> retentions = new TreeMap<>();
    private final TopicSizes sizes;
    private final InheritedRetention inherited;
    private final NeededPositions neededPositions;
    /// The longest retention time of any topic, which retry topics inherit. It covers all shards, because a
    /// consumer may send a failed message back to a different shard than it came from.
    private long longestMillis;

    private long topicsVersion = -1;
    private final ArrayDeque<String> left = new ArrayDeque<>();
    /// The search for the first topic in `left`, if it has yielded or met a cold read.
    private @Nullable ExpirySearch search;

    private boolean isPaused;
    private long roundNanos;
    /// The topic start positions that are appended but not yet indexed. Their records end at `loggedEnd`.
    private final Map<String, Long> logged = new HashMap<>();
    private long loggedEnd;
    /// The log start in the last `LOG_START` record that this leader appended; 0 if none.
    private long loggedBegin;
    /// The log position at which the current leadership started.
    private long leadsFrom = -1;
    /// For each topic that has a start position but no retention of its own, the time when this was first noticed.
    private final Map<String, Long> orphanedSinceNanos = new HashMap<>();

    public TopicRetention(ShardContext context, ClusterRetention cluster, Sources sources) {
        this.cluster = cluster;
        this.context = context;
        this.sources = sources;
        this.sizes = new TopicSizes(context, sources.log, sources.queues, this::begin);
        this.inherited = new InheritedRetention(sources.queues, sources.state);
        this.neededPositions = new NeededPositions(context, sources.log, sources.queues);
        this.roundNanos = context.clock().nanos();
    }

    Sources sources() {
        return sources;
    }

    public void everySecond() {
        if (!isReady() || (longestMillis == 0 && sizes.isEmpty())) return;
        // A node that was down may have missed an increase of a topic's retention. Another event loop may have
        // published it just now, so the catalog is read again.
        if (!sources.isCatalogCurrent.getAsBoolean() || !isReady()) return;
        long now = context.clock().nanos();
        if (left.isEmpty() && now - roundNanos >= context.config().limits().get(Limit.RETENTION_INTERVAL)) {
            roundNanos = now;
            left.addAll(retentions.keySet());
            sources.queues.topicStarts().keySet().stream()
                    .filter(this::inherits)
                    .forEach(left::add);
            sizes.count();
        }
        var found = new TreeMap<String, Long>();
        if (!isPaused) advanceStarts(now, found);
        sizes.forEachStart((topic, start) -> {
            if (start > begin(topic)) found.merge(topic, start, Math::max);
        });
        log(found);
    }

    private void advanceStarts(long beganNanos, Map<String, Long> found) {
        try {
            while (!left.isEmpty() && context.clock().nanos() - beganNanos < STEP_NANOS) {
                if (!advanceStart(left.getFirst(), found)) {
                    isPaused = true;
                    context.lane().yieldThen(this::resume);
                    return;
                }
                left.removeFirst();
                search = null;
            }
        } catch (ColdReadException cold) {
            isPaused = true;
            cold.load(context.lane(), ReadPriority.BACKGROUND, this::resume);
        }
    }

    private void resume() {
        isPaused = false;
        if (sources.log.isOpen()) everySecond();
    }

    /// Called on the leader before the log is deleted below `position`. Topics with a longer retention must not
    /// lose messages, so this logs a separate start position for each of them. It also clears the start positions
    /// that other topics no longer need. Returns false if this cannot be done yet, and the deletion must wait.
    public boolean logBegins(long position) {
        if (!isReady()) return false;
        long before = logStart();
        var found = new TreeMap<String, Long>();
        for (var topic : retentions.keySet())
            if (isKeptLonger(topic) && start(topic) == TopicStarts.OF_THE_LOG) found.put(topic, begin(topic));
        var known = new TreeMap<>(sources.queues.topicStarts());
        known.putAll(logged);
        known.forEach((topic, start) -> {
            // Each leader logs all topic starts again once, because a replica may have lost one in a
            // truncation.
            if (loggedBegin == 0 && start != TopicStarts.OF_THE_LOG) found.put(topic, start);
            boolean isOver =
                    start != TopicStarts.OF_THE_LOG && start < position && !isKeptOutsideLog(topic, start, before);
            if (isOver && !isInGracePeriod(topic, start >= before)) found.put(topic, TopicStarts.OF_THE_LOG);
        });
        boolean isKnown = true;
        if (longestMillis > 0)
            for (var heir : inherited.inheritingTopics()) isKnown &= keepNeeded(heir, position, found);
        if (!isKnown || !log(found)) return false;
        neededPositions.forget();
        orphanedSinceNanos.keySet().removeIf(topic -> start(topic) == TopicStarts.OF_THE_LOG);
        loggedBegin = position;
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
        if (!inherits(heir)) return true;
        orphanedSinceNanos.remove(heir);
        if (begin(heir) >= position) return true;
        var neededFrom = inherited.neededFrom(heir, logStart(), neededPositions);
        if (neededFrom.isEmpty()) return false;
        long needed = Math.max(begin(heir), neededFrom.getAsLong());
        long start = needed < position ? needed : TopicStarts.OF_THE_LOG;
        if (start != start(heir)) found.put(heir, start);
        return true;
    }

    private boolean inherits(String topic) {
        if (longestMillis == 0 || !InheritedRetention.isHeir(topic) || retentions.containsKey(topic)) return false;
        return isLongerThanTheLog(longestMillis)
                || (start(topic) != TopicStarts.OF_THE_LOG && start(topic) < logStart());
    }

    /// Returns the highest known log start. Any member may have deleted the log below it.
    private long logStart() {
        return Math.max(loggedBegin, Math.max(sources.queues.logStart(), sources.log.startPosition()));
    }

    /// Returns whether the topic's messages are kept outside the log. Messages that are already kept stay until
    /// they expire, even if the log's retention has since become longer.
    private boolean isKeptOutsideLog(String topic, long start, long logStart) {
        return isKeptLonger(topic) || inherits(topic) || (retentions.containsKey(topic) && start < logStart);
    }

    private boolean isReady() {
        if (sources.appender.leadsFrom() != leadsFrom) {
            leadsFrom = sources.appender.leadsFrom();
            loggedBegin = 0;
            logged.clear();
            topicsVersion = -1;
            sizes.forget();
            search = null;
            neededPositions.forget();
        }
        // Previous leaders may have logged a start that is not indexed yet.
        boolean isReady = sources.appender.isOpen()
                && sources.queues.position() >= leadsFrom
                && sources.isCatalogKnown.getAsBoolean();
        // Keep the appended starts after a failed leadership transfer: their records can be truncated only once
        // the leadership has ended.
        if (!sources.appender.isLeading() || sources.queues.position() >= loggedEnd) logged.clear();
        if (isReady) refreshFrom(sources.catalog.get());
        return isReady;
    }

    private void refreshFrom(Catalog catalog) {
        if (catalog.topicsVersion() == topicsVersion) return;
        topicsVersion = catalog.topicsVersion();
        retentions.clear();
        var maxBytes = new HashMap<String, Long>();
        for (var topic : catalog.topics()) {
            long millis = ownMillis(topic);
            if (millis > 0) retentions.put(topic.name(), millis);
            Attributes.reservedBytes(attribute(topic, Attributes.RESERVE_SIZE))
                    .ifPresent(max -> maxBytes.put(topic.name(), max));
        }
        sizes.limit(maxBytes);
        longestMillis = longestMillis(catalog);
        orphanedSinceNanos.keySet().removeAll(retentions.keySet());
    }

    static long longestMillis(Catalog catalog) {
        long longest = 0;
        for (var topic : catalog.topics()) longest = Math.max(longest, ownMillis(topic));
        for (var topic : catalog.whole().topics()) longest = Math.max(longest, ownMillis(topic));
        return longest;
    }

    private static String attribute(TopicConfig topic, String name) {
        return topic.attributes().getOrDefault(name, Attributes.NOT_RESERVED);
    }

    private boolean isKeptLonger(String topic) {
        var own = retentions.get(topic);
        return own != null && isLongerThanTheLog(own);
    }

    /// Returns the first offset to retain for each queue whose retention exceeds the log's. The result is the same
    /// on the leader and on followers.
    public Map<QueueKey, Long> firstKeptOffsets() {
        var catalog = sources.catalog.get();
        var offsets = new TreeMap<QueueKey, Long>();
        if (!isLongerThanTheLog(longestMillis(catalog))) return offsets;
        for (var queue : sources.queues.ranges().keySet()) {
            var topic = catalog.topic(queue.topic());
            long own = topic == null ? 0 : ownMillis(topic);
            if (isLongerThanTheLog(own)) offsets.put(queue, 0L);
            else if (own == 0 && InheritedRetention.isHeir(queue.topic()))
                offsets.put(queue, inherited.firstNeeded(queue));
        }
        return offsets;
    }

    /// Returns whether a topic's retention time exceeds the log's. If the nodes disagree on the log's retention,
    /// the shortest is used. More topics then qualify, which protects their messages from deletion by the log's
    /// size limit or on a full disk.
    private boolean isLongerThanTheLog(long ownMillis) {
        return ownMillis > cluster.agreement().smallestKnown(ComparedSetting.RETENTION);
    }

    /// Returns the topic's own retention time, or 0 if it has none. A non-numeric value, which version 0.1.0
    /// accepted, counts as none.
    static long ownMillis(TopicConfig topic) {
        try {
            long hours = Long.parseLong(attribute(topic, Attributes.RESERVE_TIME));
            return TimeUnit.HOURS.toMillis(Math.max(0, hours));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    /// Returns whether the topic's old messages must still be retained because its retention setting disappeared
    /// only recently; this node's metadata may be stale. `isInLog` is true if all of the topic's messages are still
    /// in the commit log.
    private boolean isInGracePeriod(String topic, boolean isInLog) {
        if (retentions.containsKey(topic) || (isInLog && sizes.isLimited(topic))) return false;
        long now = context.clock().nanos();
        return now - orphanedSinceNanos.computeIfAbsent(topic, _ -> now) < STALE_CATALOG_GRACE_NANOS;
    }

    private long start(String topic) {
        var last = logged.get(topic);
        return last == null ? sources.queues.topicStart(topic) : last;
    }

    /// Returns the position below which none of the topic's messages is served.
    private long begin(String topic) {
        long start = start(topic);
        return Math.max(sources.queues.deletedAt(topic), start == TopicStarts.OF_THE_LOG ? logStart() : start);
    }

    /// Computes a new start position past the topic's expired messages, and adds it to `found`. Returns false if
    /// the search needs another step.
    private boolean advanceStart(String topic, Map<String, Long> found) throws ColdReadException {
        if (!retentions.containsKey(topic) && !inherits(topic)) return true;
        long keepMillis = retentions.getOrDefault(
                topic, Math.max(longestMillis, cluster.limits().keep().toMillis()));
        if (isKeptLonger(topic) && start(topic) == TopicStarts.OF_THE_LOG) {
            found.put(topic, begin(topic));
            return true;
        }
        try {
            if (search == null || !search.isFor(topic, keepMillis))
                search = new ExpirySearch(context, sources, topic, keepMillis);
            if (search.step()) return false;
            long end = Math.min(search.result(begin(topic)), inherited.expiresBelow(topic));
            if (end <= begin(topic)) return true;
            // If all needed messages have expired, move the start up to the log's. Only then can the topic
            // be recognized as empty, and its start position be cleared.
            boolean isOver = inherits(topic) && CachedReads.attempt(() -> inherited.endsBelow(topic, end));
            found.put(topic, isOver ? Math.max(end, logStart()) : end);
        } catch (CorruptRecordException e) {
            if (e instanceof ArchivedRecordException archived && archived.isBeingFetched()) return true;
            logger.warn(
                    "retention of a topic is blocked by a corrupt record: {} topic={} node={}",
                    e.getMessage(),
                    topic,
                    context.config().self());
        } catch (IOException e) {
            throw new UncheckedIOException("retention of topic " + topic, e);
        }
        return true;
    }

    /// Appends the topics' new start positions to the log. Returns false and appends nothing if the disk is full,
    /// or while a topic deletion is waiting to be indexed. In that case the positions are stale, and could bring
    /// the deleted messages back.
    private boolean log(SortedMap<String, Long> starts) {
        if (starts.isEmpty()) return true;
        if (sources.queues.position() < sources.appender.topicDeletionEnd() || !hasRoom(starts)) return false;
        var batch = new TreeMap<String, Long>();
        for (var start : starts.entrySet()) {
            batch.put(start.getKey(), start.getValue());
            if (batch.size() == context.tuned(MAX_PER_RECORD)) append(batch);
        }
        if (!batch.isEmpty()) append(batch);
        return true;
    }

    /// Returns whether the disk has space to log these topic start positions, allowing twice their size for segment
    /// padding. Unlike messages, these records may use the disk's reserve, because they allow data to be deleted.
    private boolean hasRoom(SortedMap<String, Long> starts) {
        long bytes = 2L * LoggedStarts.encodedBytes(starts);
        try {
            return bytes <= UNCHECKED_BYTES || context.environment().disk().usableBytes() >= bytes;
        } catch (IOException e) {
            throw new UncheckedIOException("disk space for topic starts", e);
        }
    }

    /// Appends one record, and empties the batch.
    private void append(SortedMap<String, Long> batch) {
        var bytes = LoggedStarts.encode(batch);
        loggedEnd = sources.appender.append(
                RecordKind.TOPIC_START,
                bytes.length,
                (target, _) -> target.copyFrom(MemorySegment.ofArray(bytes)),
                AppendListener.NOBODY);
        logged.putAll(batch);
        batch.clear();
    }
}
