// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.OptionalLong;

/// Searches the queues of one topic for the position below which its messages have expired.
///
/// After a cold read it continues where it stopped. Messages keep expiring during each load, so a search that started
/// over would never end in a busy queue. Owned by the shard's lane.
final class ExpirySearch {
    /// The number of queues whose cold reads are loaded in parallel.
    private static final Tunable STEP_QUEUES = new Tunable("ExpirySearch.STEP_QUEUES", 16, 1);
    /// The time after which a step ends. Each store time costs the checksum of a whole record.
    private static final long STEP_NANOS = 5_000_000;

    private final ShardContext context;
    private final TopicRetention.Sources sources;
    private final String topic;
    private final long keepMillis;
    private final ArrayDeque<QueueSearch> remaining = new ArrayDeque<>();
    private long end;
    /// The position of the first record that was found to be unexpired. It lies below `end` if a wrong clock has dated
    /// a later message too early.
    private long firstUnexpired = Long.MAX_VALUE;

    ExpirySearch(ShardContext context, TopicRetention.Sources sources, String topic, long keepMillis) {
        this.context = context;
        this.sources = sources;
        this.topic = topic;
        this.keepMillis = keepMillis;
        for (var queue : QueueKey.ofTopic(sources.queues().ranges(), topic).keySet())
            remaining.add(new QueueSearch(queue));
    }

    boolean isFor(String otherTopic, long otherKeepMillis) {
        return topic.equals(otherTopic) && keepMillis == otherKeepMillis;
    }

    /// Searches some queues. Returns false once all are searched.
    boolean step() throws IOException, ColdReadException {
        long begunNanos = context.clock().nanos();
        while (!remaining.isEmpty() && hasTime(begunNanos))
            CachedReads.attemptEach(
                    remaining.stream().limit(context.tuned(STEP_QUEUES)).toList(), queue -> {
                        do if (!hasTime(begunNanos)) return;
                        while (queue.probe());
                        end = Math.max(end, queue.endOfExpired());
                        remaining.remove(queue);
                    });
        return !remaining.isEmpty();
    }

    private boolean hasTime(long begunNanos) {
        return context.clock().nanos() - begunNanos < STEP_NANOS;
    }

    /// Returns the topic's new start position, which is at least `begin`.
    long result(long begin) {
        assert remaining.isEmpty() : "queues remain to be searched";
        return pastExpiredFile(Math.max(begin, Math.min(end, firstUnexpired)));
    }

    /// Advances a topic's start position to the end of the archived file that it lies in, if that whole file has
    /// expired. Otherwise returns `start` unchanged.
    ///
    /// A file is deleted only when all its topics start after it. Without this step, an idle topic's start would
    /// stay just after its last message, and pin the file forever.
    private long pastExpiredFile(long start) {
        boolean isExpired = isOld(sources.archive().newestMillis(start - 1));
        return isExpired ? sources.archive().endOfFileAt(start - 1) : start;
    }

    /// The search of one queue, whose last expired message lies in `[low, high)`.
    private final class QueueSearch {
        private final QueueKey queue;
        private long low;
        private long high;
        private long step = 1;
        private boolean isLowExpired;

        QueueSearch(QueueKey queue) {
            this.queue = queue;
            low = sources.queues().minOffset(queue);
            high = sources.queues().maxOffset(queue);
        }

        /// Examines one more message. Returns false once the search is complete.
        boolean probe() throws IOException {
            if (!isLowExpired) {
                isLowExpired = low != high && isOld(queue, low);
            } else if (high - low > step) {
                // Exponential search from the oldest message, because usually few have expired since the last check.
                narrow(low + step);
                step *= 2;
            } else if (high - low > 1) {
                narrow(low + (high - low) / 2);
            }
            return isLowExpired && high - low > 1;
        }

        /// Returns the end position of the last expired message, or 0 if there is none. Earlier messages are at
        /// least as old.
        long endOfExpired() throws IOException {
            if (!isLowExpired) return 0;
            return sources.queues()
                    .get(queue, low)
                    .map(last -> last.position() + last.size())
                    .orElse(0L);
        }

        private void narrow(long queueOffset) throws IOException {
            if (isOld(queue, queueOffset)) low = queueOffset;
            else high = queueOffset;
        }
    }

    /// Returns true if the message has expired. If it is unreadable, or a wrong clock has dated it in the
    /// future, a later message must prove that. Lowers `firstUnexpired` if it finds an unexpired message.
    private boolean isOld(QueueKey queue, long queueOffset) throws IOException {
        long last = sources.queues().maxOffset(queue) - 1;
        for (long distance = 0; ; distance = 2 * distance + 1) {
            long offset = Math.min(last, queueOffset + distance);
            var stored = storeTime(queue, offset);
            boolean isDated = stored.isPresent() && context.clock().ageMillis(stored.getAsLong()) >= 0;
            if (isOld(stored)) return true;
            if (isDated) keepFrom(queue, offset);
            if (isDated || offset == last) return false;
        }
    }

    /// Returns empty if the message or its index entry is corrupt. The damage may never be repaired, so it must not
    /// block the topic's retention.
    private OptionalLong storeTime(QueueKey queue, long queueOffset) throws IOException {
        try {
            return sources.times().at(queue, queueOffset);
        } catch (CorruptRecordException e) {
            if (e instanceof ArchivedRecordException archived && archived.isBeingFetched()) throw e;
            return OptionalLong.empty(); // The read has reported the damage.
        }
    }

    private void keepFrom(QueueKey queue, long queueOffset) throws IOException {
        var entry = sources.queues().get(queue, queueOffset);
        if (entry.isPresent())
            firstUnexpired = Math.min(firstUnexpired, entry.get().record());
    }

    private boolean isOld(OptionalLong stored) {
        return stored.isPresent() && context.clock().ageMillis(stored.getAsLong()) > keepMillis;
    }
}
