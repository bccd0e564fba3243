// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.DiskPurpose;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.record.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The start positions of topics as the leader knows them: those that are indexed, and those that it has appended
/// since (`TOPIC_START`). Owned by the shard's lane.
final class TopicStartLog {
    private static final Tunable MAX_PER_RECORD = new Tunable("TopicStartLog.MAX_PER_RECORD", 500, 1);

    private final ShardContext context;
    private final TopicRetention.Sources sources;

    /// The topic start positions that are appended but not yet indexed. Their records end at `loggedEnd`.
    private final Map<String, Long> logged = new HashMap<>();
    private long loggedEnd;
    /// The log start in the last `LOG_START` record that this leader appended; 0 if none.
    private long loggedBegin;

    TopicStartLog(ShardContext context, TopicRetention.Sources sources) {
        this.context = context;
        this.sources = sources;
    }

    /// Forgets what this node has logged in an earlier term.
    void forget() {
        loggedBegin = 0;
        logged.clear();
    }

    /// Forgets the appended starts once they are indexed, or the leadership has ended. They survive a failed
    /// leadership transfer, because their records can be truncated only after the leadership.
    void forgetIndexed() {
        if (!sources.appender().isLeading() || sources.queues().position() >= loggedEnd) logged.clear();
    }

    /// Records that this leader is about to move the log start to `position`.
    void logBegins(long position) {
        loggedBegin = position;
    }

    /// Returns whether this leader has moved the log start in its term.
    boolean hasMovedLogStart() {
        return loggedBegin != 0;
    }

    /// Returns the start of each topic that has or had one.
    SortedMap<String, Long> all() {
        var known = new TreeMap<>(sources.queues().topicStarts());
        known.putAll(logged);
        return known;
    }

    /// Returns the highest known log start. Any member may have deleted the log below it.
    long logStart() {
        return Math.max(
                loggedBegin, Math.max(sources.queues().logStart(), sources.log().startPosition()));
    }

    long start(String topic) {
        var last = logged.get(topic);
        return last == null ? sources.queues().topicStart(topic) : last;
    }

    /// Returns the position below which none of the topic's messages is served.
    long begin(String topic) {
        long start = start(topic);
        return Math.max(sources.queues().deletedAt(topic), start == TopicStarts.OF_THE_LOG ? logStart() : start);
    }

    /// Appends the topics' new start positions to the log. Returns false and appends nothing if the disk is full,
    /// or while a topic deletion is waiting to be indexed. In that case the positions are stale, and could bring
    /// the deleted messages back.
    boolean log(SortedMap<String, Long> starts) {
        if (starts.isEmpty()) return true;
        if (sources.queues().position() < sources.appender().topicDeletionEnd() || !hasRoom(starts)) return false;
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
            return sources.log().hasRoom(DiskPurpose.DELETION, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("disk space for topic starts", e);
        }
    }

    /// Appends one record, and empties the batch.
    private void append(SortedMap<String, Long> batch) {
        var bytes = LoggedStarts.encode(batch);
        loggedEnd = sources.appender()
                .append(
                        RecordKind.TOPIC_START,
                        bytes.length,
                        (target, _) -> target.copyFrom(MemorySegment.ofArray(bytes)),
                        AppendListener.NOBODY);
        logged.putAll(batch);
        batch.clear();
    }
}
