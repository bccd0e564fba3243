// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
import io.trijet.protocol.body.NodeActivity;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts quota violations by quota entity and kind, for metrics and the log. Thread-safe.
///
/// Up to `MAX` are tracked separately, and each is logged at most once a minute. An entity that has stayed within its
/// quota for an hour makes room for others.
public final class QuotaViolations {
    static final int MAX = 500;
    static final long QUIET_NANOS = 3600 * RateLimit.SECOND;

    private static final long LOG_INTERVAL_NANOS = 60 * RateLimit.SECOND;
    private static final long RECENT_NANOS = 60 * RateLimit.SECOND;
    /// The maximum number of consumer groups that are listed for one quota.
    private static final int MAX_GROUPS = 20;
    private static final Logger LOG = LoggerFactory.getLogger(QuotaViolations.class);

    /// The numbers of delayed requests and of rejected requests, for one quota of one entity.
    public record Total(SettingScope who, QuotaKind kind, long slowed, long rejected) {}

    private record Key(SettingScope who, QuotaKind kind) {}

    private static final class Tally {
        private final AtomicLong slowed = new AtomicLong();
        private final AtomicLong rejected = new AtomicLong();
        private final AtomicLong nextLineNanos;
        private volatile long lastNanos;
        private volatile long limit;
        /// The time at which each consumer group was last throttled by this quota.
        private final Map<String, Long> groups = new ConcurrentHashMap<>();

        private Tally(long nowNanos) {
            nextLineNanos = new AtomicLong(nowNanos);
            lastNanos = nowNanos;
        }
    }

    private final ConcurrentHashMap<Key, Tally> tallies = new ConcurrentHashMap<>();
    private final Meter meter;
    private volatile long sweptNanos;

    QuotaViolations(Meter meter, long nowNanos) {
        this.meter = meter;
        sweptNanos = nowNanos - RateLimit.SECOND;
    }

    void slowed(QuotaEntities.Violation violation, long nowNanos) {
        meter.add(BrokerMetric.REQUESTS_SLOWED_BY_QUOTA, 1);
        var tally = tally(violation, nowNanos);
        if (tally == null) return;
        tally.slowed.incrementAndGet();
        log(violation, tally, nowNanos);
    }

    void rejected(QuotaEntities.Violation violation, long nowNanos) {
        meter.add(BrokerMetric.REQUESTS_REFUSED_BY_QUOTA, 1);
        var tally = tally(violation, nowNanos);
        if (tally == null) return;
        tally.rejected.incrementAndGet();
        log(violation, tally, nowNanos);
    }

    /// Updates and returns the counters for the violated quota, or returns null if `MAX` others are already
    /// tracked.
    private @Nullable Tally tally(QuotaEntities.Violation violation, long nowNanos) {
        var key = new Key(violation.who(), violation.kind());
        var known = tallies.get(key);
        if (known == null) {
            if (tallies.size() >= MAX) forgetQuiet(nowNanos);
            if (tallies.size() >= MAX) return null;
            known = tallies.computeIfAbsent(key, _ -> new Tally(nowNanos));
        }
        known.lastNanos = nowNanos;
        known.limit = violation.limit();
        var group = violation.group();
        if (group != null) remember(group, known.groups, nowNanos);
        return known;
    }

    private static void remember(String group, Map<String, Long> groups, long nowNanos) {
        if (groups.size() >= MAX_GROUPS) groups.values().removeIf(nanos -> nowNanos - nanos >= RECENT_NANOS);
        boolean hasRoom = groups.size() < MAX_GROUPS && group.length() <= SettingScope.MAX_NAME_CHARS;
        if (hasRoom || groups.containsKey(group)) groups.put(group, nowNanos);
    }

    /// Returns the entities that exceeded a quota within the last minute.
    public List<NodeActivity.Throttled> recent(long nowNanos) {
        var recent = new ArrayList<NodeActivity.Throttled>();
        tallies.forEach((key, tally) -> {
            if (nowNanos - tally.lastNanos >= RECENT_NANOS) return;
            var groups = tally.groups.entrySet().stream()
                    .filter(group -> nowNanos - group.getValue() < RECENT_NANOS)
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
            recent.add(new NodeActivity.Throttled(
                    key.who.toString(), key.kind.option(), key.kind.text(tally.limit), groups));
        });
        recent.sort(Comparator.comparing(NodeActivity.Throttled::who).thenComparing(NodeActivity.Throttled::quota));
        return recent;
    }

    private void forgetQuiet(long nowNanos) {
        if (nowNanos - sweptNanos < RateLimit.SECOND) return;
        sweptNanos = nowNanos;
        tallies.values().removeIf(tally -> nowNanos - tally.lastNanos >= QUIET_NANOS);
    }

    private static void log(QuotaEntities.Violation violation, Tally tally, long nowNanos) {
        long next = tally.nextLineNanos.get();
        if (nowNanos - next < 0 || !tally.nextLineNanos.compareAndSet(next, nowNanos + LOG_INTERVAL_NANOS)) return;
        LOG.warn(
                "quota exceeded who={} {}={} slowed={} refused={}",
                violation.who(),
                violation.kind().key(),
                violation.kind().text(violation.limit()),
                tally.slowed,
                tally.rejected);
    }

    /// Returns the totals of all tracked violations, sorted by entity and quota.
    public List<Total> all() {
        return tallies.entrySet().stream()
                .map(each -> new Total(
                        each.getKey().who,
                        each.getKey().kind,
                        each.getValue().slowed.get(),
                        each.getValue().rejected.get()))
                .sorted(Comparator.comparing((Total total) -> total.who.toString())
                        .thenComparing(Total::kind))
                .toList();
    }
}
