// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/// Decides when an unresponsive node counts as hung and must be killed. Receives every probe in time order and has no
/// side effects. Not thread-safe.
///
/// Probes are ignored if the watchdog itself was late, because whatever delayed it may have delayed the nodes, or if no
/// node responds. Nodes that have just started or are waiting for a CPU get more time. Since the decision can still be
/// wrong, no more nodes are killed than a cluster can tolerate.
public final class WatchdogRule {
    private final Limits limits;
    private final Map<String, ProbeHistory> nodes = new HashMap<>();
    private final Map<String, Long> killedNanos = new HashMap<>();
    private OptionalLong lastKillNanos = OptionalLong.empty();

    /// The probe history of one process: its consecutive responses and misses.
    private static final class ProbeHistory {
        private boolean isSettled;
        private int answers;
        private int missed;
        private int starved;
    }

    /// The thresholds for killing an unresponsive node.
    ///
    /// A node normally counts as hung after `missedProbes` consecutive misses. The limit is `starvedProbes` if it
    /// is starved of CPU, and `missedAtFirst` during startup, which ends after `settledProbes` consecutive
    /// responses. A node that has never responded is not killed.
    ///
    /// `perNode` is the minimum interval between kills of the same node, and `anyNode` between any two kills.
    public record Limits(
            int missedProbes,
            int settledProbes,
            int missedAtFirst,
            int starvedProbes,
            Duration perNode,
            Duration anyNode) {
        public Limits {
            if (missedProbes < 1 || settledProbes < 1 || missedAtFirst < missedProbes || starvedProbes < missedProbes)
                throw new IllegalArgumentException(
                        "must be at least 1, missedAtFirst and starvedProbes at least missedProbes: " + missedProbes
                                + ", " + settledProbes + ", " + missedAtFirst + ", " + starvedProbes);
        }

        public static Limits standard() {
            return new Limits(3, 10, 30, 100, Duration.ofMinutes(1), Duration.ofSeconds(10));
        }
    }

    public WatchdogRule(Limits limits) {
        this.limits = limits;
    }

    /// Records a probe, and returns whether the node must be killed now. If so, the rule assumes that the caller
    /// kills it.
    boolean mustKill(String node, Probe probe, long nowNanos) {
        if (probe == Probe.ANSWERED) answered(nodes.computeIfAbsent(node, _ -> new ProbeHistory()));
        var known = nodes.get(node);
        if (known == null) return false;
        if (probe == Probe.ANSWERED || probe == Probe.TELLS_NOTHING) {
            known.missed = 0;
            known.starved = 0;
            return false;
        }
        known.answers = 0;
        if (probe == Probe.STARVED) known.starved++;
        else known.missed++;
        int max = known.isSettled ? limits.missedProbes() : limits.missedAtFirst();
        boolean isHung = known.missed >= max || known.missed + known.starved >= limits.starvedProbes();
        if (!isHung || isTooSoon(node, nowNanos)) return false;
        forget(node);
        killedNanos.put(node, nowNanos);
        lastKillNanos = OptionalLong.of(nowNanos);
        return true;
    }

    private void answered(ProbeHistory known) {
        known.answers++;
        known.isSettled |= known.answers >= limits.settledProbes();
    }

    /// Discards the node's history after a restart, because the new process may take a while to respond for the
    /// first time.
    public void forget(String node) {
        nodes.remove(node);
    }

    private boolean isTooSoon(String node, long nowNanos) {
        var own = killedNanos.get(node);
        boolean isAgain = own != null && nowNanos - own < limits.perNode().toNanos();
        boolean isAnother = lastKillNanos.isPresent()
                && nowNanos - lastKillNanos.getAsLong() < limits.anyNode().toNanos();
        return isAgain || isAnother;
    }
}
