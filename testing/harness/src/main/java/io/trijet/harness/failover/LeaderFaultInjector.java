// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.failover;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.machine.ProcessUsage;
import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Does the fault to one node, looks whether it bit, and undoes it.
record LeaderFaultInjector(TemporaryCluster cluster, FailoverFault fault) {
    private static final Duration BITES_WITHIN = Duration.ofMillis(500);
    private static final Duration LOOK = Duration.ofMillis(5);

    /// Strikes the leader of the group that acknowledged most. Empty if nobody leads anything.
    Optional<InjectedFault> strike(LeaderWatch observation, Map<String, Long> acknowledged)
            throws ClusterException, InterruptedException {
        var leaders = observation.leaders();
        var busiest = leaders.entrySet().stream()
                .max(Comparator.comparingLong(led -> acknowledged.getOrDefault(led.getKey(), 0L)));
        if (busiest.isEmpty()) return Optional.empty();
        var victim = busiest.get().getValue().node();
        var led = new TreeMap<String, Long>();
        leaders.forEach((group, leader) -> {
            if (leader.node().equals(victim)) led.put(group, leader.term());
        });
        // A signal that goes through a process of its own takes a while: only then it counts.
        if (fault == FailoverFault.PAUSE) cluster.process(victim).pause();
        var strike =
                new InjectedFault(victim, busiest.get().getKey(), led, System.nanoTime(), System.currentTimeMillis());
        if (fault == FailoverFault.KILL) cluster.process(victim).kill();
        return Optional.of(strike);
    }

    /// A busy process stops once each of its threads has noticed the signal.
    boolean hasBitten(InjectedFault strike) throws IOException, InterruptedException {
        var process = cluster.process(strike.node());
        if (fault != FailoverFault.PAUSE) return !process.isAlive();
        return Polling.until(BITES_WITHIN, LOOK, () -> ProcessUsage.isStopped(process.pid()));
    }

    /// Ends a pause.
    void resume(InjectedFault strike) throws ClusterException, InterruptedException {
        cluster.process(strike.node()).resume();
    }

    boolean isDead(InjectedFault strike) {
        return !cluster.process(strike.node()).isAlive();
    }

    /// Everyone is there again, and in sync.
    void repair(InjectedFault strike) throws ClusterException, InterruptedException {
        if (cluster.process(strike.node()).state() == NodeProcess.State.PAUSED) resume(strike);
        cluster.bringBack(strike.node());
    }

    /// A fault that was done: to whom, which groups it led and in which term, and when, by both of this
    /// machine's clocks.
    record InjectedFault(NodePlan node, String busiest, SortedMap<String, Long> led, long atNanos, long atMillis) {
        /// How long after it that was.
        long millisUntil(long nanos) {
            return TimeUnit.NANOSECONDS.toMillis(nanos - atNanos);
        }
    }

    /// Fault of a failover trial.
    enum FailoverFault {
        /// kill -9 of the busiest leader.
        KILL,
        /// SIGSTOP of the busiest leader, and SIGCONT later.
        PAUSE,
        /// All nodes restarted, one after the other.
        ROLLING
    }
}
