// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.view;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Meter;
import io.trijet.environment.Metric;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// Gauges that are the sum over all shards of a node. Each shard's lane sets its own part.
public final class SummedGauges {
    private record Parts(AtomicLongArray ofShard, AtomicLong sum) {}

    private final Meter meter;
    private final Map<Metric, Parts> parts = new ConcurrentHashMap<>();

    public SummedGauges(Meter meter) {
        this.meter = meter;
    }

    public void set(Metric metric, int shardNumber, long value) {
        var known = parts.computeIfAbsent(
                metric, _ -> new Parts(new AtomicLongArray(NodeConfig.MAX_SHARDS), new AtomicLong()));
        long before = known.ofShard.getAndSet(shardNumber, value);
        known.sum.addAndGet(value - before);
        // Another lane may publish a newer sum between the read and the write.
        long published;
        do {
            published = known.sum.get();
            meter.set(metric, published);
        } while (published != known.sum.get());
    }

    /// Returns a meter for one shard's components. Each gauge set through it is summed with the other shards'
    /// values.
    public Meter of(int shardNumber) {
        return new Meter() {
            @Override
            public void add(Metric metric, long amount) {
                meter.add(metric, amount);
            }

            @Override
            public void set(Metric metric, long value) {
                SummedGauges.this.set(metric, shardNumber, value);
            }

            @Override
            public void observe(Metric metric, long value) {
                meter.observe(metric, value);
            }
        };
    }
}
