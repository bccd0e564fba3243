// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.history;

import io.trijet.cluster.activity.Backlogs.Backlog;
import io.trijet.cluster.activity.Backlogs.Standstill;
import io.trijet.shard.view.NodeView;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Computes the lag of the consumer groups on one replica, and how long each has made no progress on a queue with a
/// backlog. Used by one thread.
///
/// Only the topics that a group is owed are counted (`OwedTopics`). A hung POP consumer's offset advances until its
/// cache is full, so its oldest unacknowledged message is watched too.
///
/// If more queues have a backlog than fit in memory, stalled queues remain watched, and the others are watched in
/// rotation.
public final class BacklogCounter {
    /// The time without progress after which a group counts as stuck. Consumers commit every 5 s, and a filtering
    /// consumer may wait 15 s for the response that advances its offset.
    public static final Duration STUCK_AFTER = Duration.ofSeconds(30);

    static final int MAX_NAMED = 20;
    /// The heap size of one watched queue, including its share of the group's map.
    public static final int QUEUE_BYTES = 120;

    private final Predicate<String> isPaused;
    private Map<String, Map<QueueKey, Standstill>> before = Map.of();
    private long beforeNanos;
    /// The number of lagging queues to skip in the next pass. If there are too many to track at once, each pass
    /// tracks the next batch. Stalled queues remain tracked, and are not part of this count.
    private int passedCount;

    /// Creates a counter. `isPaused` returns whether a group is not expected to make progress.
    public BacklogCounter(Predicate<String> isPaused) {
        this.isPaused = isPaused;
    }

    /// Returns the shard's current lag and stall times, watching at most `maxQueues` queues.
    public Backlog count(NodeView.ShardView shard, long nowNanos, int maxQueues) {
        var round = new Round(shard, (nowNanos - beforeNanos) / 1_000_000, maxQueues);
        shard.forEachLag(round::add);
        round.watchCandidates();
        before = round.standing;
        beforeNanos = nowNanos;
        return new Backlog(round.sum, round.standing, longest(round.standing));
    }

    public long heapBytes() {
        return QUEUE_BYTES * before.values().stream().mapToLong(Map::size).sum();
    }

    /// One pass over the consumer offsets.
    private final class Round {
        private final NodeView.ShardView shard;
        private final long passedMillis;
        private final Map<String, Map<QueueKey, Standstill>> standing = new HashMap<>();
        private final List<NodeView.Lag> candidates = new ArrayList<>();
        private int room;
        private int otherCount;
        private long sum;

        Round(NodeView.ShardView shard, long passedMillis, int room) {
            this.shard = shard;
            this.passedMillis = passedMillis;
            this.room = room;
        }

        void add(NodeView.Lag lag) {
            if (lag.messages() == 0) return;
            sum += lag.messages();
            if (isPaused.test(lag.group())) return;
            var earlier = before.getOrDefault(lag.group(), Map.of()).get(lag.queue());
            if (earlier != null && room > 0 && (isStalled(lag, earlier) || holds(lag, earlier)))
                watch(
                        lag,
                        isStalled(lag, earlier) ? earlier.millis() + passedMillis : 0,
                        holds(lag, earlier) ? earlier.heldMillis() + passedMillis : 0);
            else if (otherCount++ >= passedCount && candidates.size() < room) candidates.add(lag);
        }

        void watchCandidates() {
            int count = Math.min(room, candidates.size());
            for (var lag : candidates.subList(0, count)) watch(lag, 0, 0);
            passedCount = passedCount + count < otherCount ? passedCount + count : 0;
        }

        private boolean isStalled(NodeView.Lag lag, Standstill earlier) {
            return lag.messages() > lag.inFlight() && earlier.queueOffset() == offset(lag);
        }

        private static boolean holds(NodeView.Lag lag, Standstill earlier) {
            return lag.inFlight() > 0 && earlier.heldOffset() == lag.oldestOffset();
        }

        private void watch(NodeView.Lag lag, long millis, long heldMillis) {
            long heldOffset = lag.inFlight() > 0 ? lag.oldestOffset() : -1;
            standing.computeIfAbsent(lag.group(), _ -> HashMap.newHashMap(1))
                    .put(lag.queue(), new Standstill(offset(lag), millis, heldOffset, heldMillis));
            room--;
        }

        private long offset(NodeView.Lag lag) {
            return shard.state().owedFrom(lag.group(), lag.queue()).orElse(-1);
        }
    }

    private static SortedMap<String, Long> longest(Map<String, Map<QueueKey, Standstill>> standing) {
        var longest = new TreeMap<String, Long>();
        standing.entrySet().stream()
                .map(group -> Map.entry(
                        group.getKey(),
                        group.getValue().values().stream()
                                .mapToLong(Standstill::millis)
                                .max()
                                .orElse(0)))
                .filter(group -> group.getValue() >= STUCK_AFTER.toMillis())
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_NAMED)
                .forEach(group -> longest.put(group.getKey(), group.getValue()));
        return longest;
    }
}
