// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.history;

import io.trijet.broker.view.NodeView;
import io.trijet.shard.activity.Backlogs.Backlog;
import io.trijet.shard.activity.Backlogs.Standstill;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// Computes the lag of the consumer groups on one replica, and how long each has made no progress on a queue with a
/// backlog. Used by one thread.
///
/// Topics that a running group no longer subscribes to are excluded, as are messages already delivered to a POP
/// consumer.
public final class BacklogCounter {
    /// Consumers commit every 5 s, and one that filters may wait 15 s for the response that advances its offset.
    public static final Duration STUCK_AFTER = Duration.ofSeconds(30);

    static final int MAX_NAMED = 20;

    private final Predicate<String> isPaused;
    private final BiPredicate<String, String> wants;
    private Map<String, Map<QueueKey, Standstill>> before = Map.of();
    private long beforeNanos;

    /// `wants` returns whether a group still subscribes to a topic.
    public BacklogCounter(Predicate<String> isPaused, BiPredicate<String, String> wants) {
        this.isPaused = isPaused;
        this.wants = wants;
    }

    public Backlog count(NodeView.ShardView shard, long nowNanos) {
        long passedMillis = (nowNanos - beforeNanos) / 1_000_000;
        var standing = new HashMap<String, Map<QueueKey, Standstill>>();
        long[] sum = {0};
        shard.forEachLag(lag -> {
            if (lag.messages() == 0 || !wants.test(lag.group(), lag.queue().topic())) return;
            sum[0] += lag.messages();
            if (lag.messages() == lag.inFlight() || isPaused.test(lag.group())) return;
            long offset = shard.state().offset(lag.group(), lag.queue()).orElse(-1);
            var earlier = before.getOrDefault(lag.group(), Map.of()).get(lag.queue());
            long millis = earlier != null && earlier.queueOffset() == offset ? earlier.millis() + passedMillis : 0;
            standing.computeIfAbsent(lag.group(), _ -> new HashMap<>())
                    .put(lag.queue(), new Standstill(offset, millis));
        });
        before = standing;
        beforeNanos = nowNanos;
        return new Backlog(sum[0], standing, longest(standing));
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
