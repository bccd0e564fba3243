// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig.Settings;
import io.trijet.cluster.config.SettingsReader;
import io.trijet.replication.FeatureLevel;
import io.trijet.storage.Retention;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/// Lets simulated nodes change their limits, and their retention in seconds, while they run, as plain numbers.
final class TestSettings implements SettingsReader {
    private static final String RETENTION = "retention";

    private static Optional<Limit> limit(String key) {
        return Arrays.stream(Limit.values())
                .filter(limit -> limit.key().equals(key))
                .findFirst();
    }

    @Override
    public SortedMap<String, String> checked(Map<String, String> given) {
        given.forEach((key, value) -> {
            if (key.equals(RETENTION)) return;
            var limit = limit(key(key)).orElseThrow();
            var _ = BrokerLimits.defaults().with(limit, Long.parseLong(value));
        });
        return new TreeMap<>(given);
    }

    @Override
    public String key(String name) {
        if (name.equals(RETENTION)) return name;
        return limit(name)
                .map(Limit::key)
                .orElseThrow(() -> new IllegalArgumentException("unknown key '" + name + "'"));
    }

    @Override
    public int level(String key) {
        return limit(key).map(Limit::liveLevel).orElse(OptionalInt.empty()).orElse(FeatureLevel.SETTINGS);
    }

    @Override
    public Settings settings(Settings first, Map<String, String> cluster, Map<String, String> node) {
        var all = new TreeMap<>(cluster);
        all.putAll(node);
        var limits = first.limits();
        for (var each : all.entrySet()) {
            var limit = limit(each.getKey());
            if (limit.isPresent()) limits = limits.with(limit.get(), Long.parseLong(each.getValue()));
        }
        var own = first.retention();
        var keep = all.containsKey(RETENTION) ? Duration.ofSeconds(Long.parseLong(all.get(RETENTION))) : own.keep();
        return first.with(limits)
                .with(new Retention.Limits(keep, own.maxBytes(), own.earlyPercent(), own.rejectPercent()));
    }
}
