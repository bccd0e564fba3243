// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.cluster;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.lab.watch.ClusterEvent.Kind;
import io.trijet.lab.watch.LabHistory;
import io.trijet.watchdog.RestartRule;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restarts nodes that exit unexpectedly. Each exit is reported, and the restart is delayed by a backoff that grows if
/// the node keeps crashing soon after its start. One thread per process waits for its exit.
final class NodeRestarter {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRestarter.class);

    private final LabHistory history;
    private final boolean restarts;
    private final Successor successor;
    private final Map<String, Integer> quickDeaths = new ConcurrentHashMap<>();

    /// Restarts a crashed node, unless it was already restarted or should stay stopped.
    interface Successor {
        void startAgain(NodeProcess ended) throws ClusterException, InterruptedException;
    }

    /// Creates a restarter. If `restarts` is false, it only reports crashes.
    NodeRestarter(LabHistory history, boolean restarts, Successor successor) {
        this.history = history;
        this.restarts = restarts;
        this.successor = successor;
    }

    /// Starts monitoring a process that was just launched.
    void watch(NodeProcess process) {
        long startedNanos = System.nanoTime();
        Thread.ofVirtual().name("watch-" + process.plan().name()).start(() -> watch(process, startedNanos));
    }

    /// Resets the node's crash count, for example when it is started manually.
    void forget(NodePlan node) {
        quickDeaths.remove(node.name());
    }

    /// Returns whether the process was killed by an outside signal, such as the watchdog's, and will be restarted.
    boolean mayReplace(NodeProcess ended) {
        return restarts
                && ended.state() == NodeProcess.State.CRASHED
                && ended.exitCode() > RestartRule.ENDED_BY_SIGNAL
                && RestartRule.mayRestart(
                        ended.exitCode(), quickDeaths.getOrDefault(ended.plan().name(), 0));
    }

    private void watch(NodeProcess process, long startedNanos) {
        try {
            process.awaitEnd();
            if (process.state() == NodeProcess.State.CRASHED) died(process, System.nanoTime() - startedNanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ClusterException e) {
            LOG.error(
                    "node restart failed node={} reason=\"{}\"", process.plan().name(), e.getMessage());
        }
    }

    private void died(NodeProcess process, long livedNanos) throws ClusterException, InterruptedException {
        var node = process.plan();
        int code = process.exitCode();
        report(node, code, process.wasKilledByWatchdog());
        LOG.error(
                "node exited unexpectedly node={} code={} hung={} log={}",
                node.name(),
                code,
                process.wasKilledByWatchdog(),
                node.logFile());
        int quick = RestartRule.isQuick(livedNanos) ? quickDeaths.merge(node.name(), 1, Integer::sum) : 0;
        if (quick == 0) forget(node);
        if (!restarts || !RestartRule.mayRestart(code, quick)) return;
        Thread.sleep(RestartRule.pause(quick));
        successor.startAgain(process);
    }

    private void report(NodePlan node, int code, boolean wasHung) {
        var how = wasHung ? "stopped responding and was killed by the watchdog" : "died";
        history.failovers().fault(node.name(), how, System.currentTimeMillis());
        history.logEvent(Kind.CRASHED, node, wasHung ? how + "." : "exited unexpectedly with code " + code + ".");
    }
}
