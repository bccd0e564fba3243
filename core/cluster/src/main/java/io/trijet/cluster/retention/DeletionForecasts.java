// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.environment.QueryCaller;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// For each shard of this node, the counter of the messages that a different retention would delete. Thread-safe.
public final class DeletionForecasts {
    /// Counts the messages that one shard would delete. Thread-safe; the result is delivered on the shard's lane.
    public interface Forecast {
        void count(RetentionAgreement after, QueryCaller<Long> messages);
    }

    private final Map<String, Forecast> byShard = new ConcurrentHashMap<>();

    public void register(String shard, Forecast forecast) {
        byShard.put(shard, forecast);
    }

    public Optional<Forecast> of(String shard) {
        return Optional.ofNullable(byShard.get(shard));
    }
}
