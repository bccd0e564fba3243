// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One sample per second for the last ten minutes; older samples are dropped. Written by the watch, read by any thread.
public final class Samples {
    public static final int KEPT = 600;

    private final Deque<Sample> samples = new ArrayDeque<>(KEPT);

    public synchronized void add(Sample sample) {
        if (samples.size() == KEPT) samples.removeFirst();
        samples.addLast(sample);
    }

    public synchronized List<Sample> all() {
        return List.copyOf(samples);
    }

    public synchronized Optional<Sample> last() {
        return Optional.ofNullable(samples.peekLast());
    }

    /// Returns each shard's log positions and replica lags, by broker name.
    public static Map<String, Sample.ShardSample> shards(List<State.Shard> shards) {
        var all = new LinkedHashMap<String, Sample.ShardSample>();
        for (var shard : shards) {
            var lag = new LinkedHashMap<String, Long>();
            for (var replica : shard.replicas()) {
                var bytes = replica.lagBytes();
                if (bytes != null) lag.put(replica.node(), bytes);
            }
            all.put(shard.brokerName(), new Sample.ShardSample(shard.end(), shard.safeEnd(), lag));
        }
        return all;
    }

    /// One second of chart data: the results of the lab's producer, and each shard's replication progress.
    /// Latencies are null if nothing was acknowledged; unknown lags are omitted.
    public record Sample(
            long atMillis,
            long acknowledgedPerSecond,
            long failedPerSecond,
            @Nullable Double p50Millis,
            @Nullable Double p99Millis,
            @JsonProperty("groups") Map<String, ShardSample> shards) {
        /// One shard's log positions. `lag` holds the bytes by which each node's log is behind the leader's.
        public record ShardSample(long end, long safeEnd, Map<String, Long> lag) {}
    }
}
