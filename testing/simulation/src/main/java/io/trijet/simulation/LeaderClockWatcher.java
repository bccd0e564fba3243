// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.environment.NodeId;
import io.trijet.simulation.checker.WrongClockPeriod;
import io.trijet.world.VirtualClock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Records how wrong the leaders' time was, and when a leader used its own wrong clock because no member had supplied
/// the agreed time within two seconds. Only then do the guarantees allow mistimed delayed messages.
final class LeaderClockWatcher {
    /// The minimum time that a leader waits for the agreed time: two seconds, less a margin for the drift of its
    /// monotonic clock.
    private static final long WAIT_MILLIS = 1_900;

    private static final long TOLERANCE_MILLIS = 1_000;

    private record NodeProcess(NodeId node, int number) {}

    /// A shard's term and its leader's clock error. The error is part of the key because the clock may be set
    /// during a term.
    private record LedTerm(int shard, long term, long errorSeconds) {}

    /// The period in which a process had a wrong clock and had not yet compared it with other members' clocks.
    private record Uncompared(long fromMillis, long untilMillis) {}

    private final SimulatedCluster cluster;
    private final Map<NodeProcess, Uncompared> uncompared = new HashMap<>();
    private final Map<LedTerm, WrongClockPeriod> periods = new LinkedHashMap<>();
    private long maxErrorMillis;

    LeaderClockWatcher(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /// Starts watching. Call before any node starts with a wrong clock.
    void start() {
        cluster.world().invariant(this::poll);
    }

    static long trueMillis(SimulatedCluster cluster) {
        return VirtualClock.FIRST_WALL_MILLIS + cluster.world().nanos() / RunPlan.MILLI;
    }

    List<WrongClockPeriod> periods() {
        return List.copyOf(periods.values());
    }

    /// Returns the largest difference between any leader's time and the true time.
    long maxErrorMillis() {
        return maxErrorMillis;
    }

    private void poll() {
        for (var member : cluster.members()) {
            var broker = member.broker();
            if (broker.isPresent()) poll(member, broker.get());
        }
    }

    private void poll(SimulatedMember member, BrokerNode broker) {
        var clock = broker.parts().clock();
        long now = trueMillis(cluster);
        long error = clock.wallMillis() - now;
        if (Math.abs(error) > maxErrorMillis && !broker.parts().routes().leads().isNoneHere())
            maxErrorMillis = Math.abs(error);
        if (Math.abs(error) <= TOLERANCE_MILLIS) return;
        var process = new NodeProcess(member.id(), member.machine().processes());
        if (!clock.isCompared())
            uncompared.merge(process, new Uncompared(now, now), (first, _) -> new Uncompared(first.fromMillis, now));
        var waited = uncompared.get(process);
        if (waited == null || waited.untilMillis - waited.fromMillis < WAIT_MILLIS) return;
        for (int shard = 0; shard < cluster.shards().size(); shard++) {
            var lead = broker.parts().routes().leads().of(shard);
            if (lead.isHere()) extend(new LedTerm(shard, lead.term(), error / 1_000), now, error);
        }
    }

    private void extend(LedTerm term, long nowMillis, long errorMillis) {
        var before = periods.get(term);
        long from = before == null ? nowMillis : before.fromMillis();
        periods.put(term, new WrongClockPeriod(cluster.shards().get(term.shard), from, nowMillis, errorMillis));
    }
}
