// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.cluster;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.FreePorts;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.harness.cluster.NodeProcesses;
import io.trijet.harness.cluster.PortPlan;
import io.trijet.harness.cluster.StartWait;
import io.trijet.harness.cluster.StartWait.WaitPolicy;
import io.trijet.harness.rounds.Polling.Call;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.watch.ClusterEvent.Kind;
import io.trijet.lab.watch.ClusterView.NodeView;
import io.trijet.lab.watch.LabHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the nodes of one cluster as child processes, and tracks which exist, which are running, and what the lab did to
/// them.
///
/// Called on many threads: changing a process requires the lock, reading its state does not. A node that was stopped,
/// killed or paused here stays so until it is started here; a node that crashes is restarted.
public final class Supervisor {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final long LOCK_TIMEOUT_SECONDS = 60;

    private final ClusterDirectory directory;
    private final PortPlan ports;
    private final NodeProcesses processes;
    private final LabHistory history;
    private final NodeRestarter restarter;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile Optional<ClusterPlan> plan = Optional.empty();
    private volatile Optional<String> standStill = Optional.empty();
    private volatile boolean isClosed;

    /// The ways to stop a node.
    public enum How {
        KILL,
        PAUSE,
        GRACEFUL
    }

    /// Creates a supervisor. If `restarts` is set, it restarts nodes that crash.
    public Supervisor(
            ClusterDirectory directory, PortPlan ports, NodeProcesses processes, LabHistory history, boolean restarts) {
        this.directory = directory;
        this.ports = ports;
        this.processes = processes;
        this.history = history;
        this.restarter = new NodeRestarter(history, restarts, this::startAgain);
    }

    /// Returns the plan of the directory's cluster, whether or not it is running; empty if there is no cluster.
    public Optional<ClusterPlan> plan() {
        return plan;
    }

    /// Returns the reason why all nodes are being kept stopped, worded to follow "because"; empty if they are not.
    public Optional<String> standStill() {
        return standStill;
    }

    /// Sets or clears the reason for keeping all nodes stopped. While it is set, no node can be started.
    public void standStill(Optional<String> because) {
        standStill = because;
        history.failovers().standStill(because.isPresent());
    }

    public void requireNotSuspended() {
        standStill.ifPresent(why -> {
            throw LabProblem.conflict(
                    "the nodes are stopped because " + why,
                    "wait for the operation to finish, or cancel it:"
                            + " GET /v1/operations lists it, DELETE /v1/operations/{id} cancels it");
        });
    }

    /// Returns the node with the given name. Throws `LabProblem` if there is none.
    public NodePlan node(String name) {
        var known =
                plan.orElseThrow(() -> LabProblem.conflict("there is no cluster yet", "start one with ./trijet up"));
        return known.node(name)
                .orElseThrow(() -> LabProblem.missing(
                        "node", name, known.nodes().stream().map(NodePlan::name).toList()));
    }

    /// Loads the directory's existing cluster, if any, without starting its nodes.
    public void adopt() throws ClusterException, InterruptedException {
        var identity = directory.identity();
        if (identity.isPresent()) {
            form(identity.get().shape());
        }
    }

    /// Sets the cluster's shape and prepares its directories, without starting any node.
    public ClusterPlan form(ClusterShape shape) throws ClusterException, InterruptedException {
        return withLock(() -> {
            var wanted = ClusterPlan.of(shape, directory.path(), ports);
            for (var node : wanted.nodes()) NodeDisks.requireInPlace(node);
            for (var node : directory.prepare(wanted, processes.command()))
                LOG.warn("node had no data and was reformatted; it starts as a learner node={}", node.name());
            plan = Optional.of(wanted);
            return wanted;
        });
    }

    /// Changes the number of nodes: formats added nodes, and deletes the data of removed ones. The affected nodes
    /// must not be running, and the caller must hold the lock.
    ClusterPlan resize(int nodes) throws ClusterException, InterruptedException {
        var before = plan.orElseThrow();
        var shape = before.shape();
        var wanted = ClusterPlan.of(
                new ClusterShape(shape.mode(), nodes, shape.shardCount(), shape.flush()), directory.path(), ports);
        for (var node : wanted.nodes()) if (before.node(node.name()).isEmpty()) FreePorts.requireFree(node);
        directory.resize(wanted, processes.command());
        plan = Optional.of(wanted);
        return wanted;
    }

    /// Starts the nodes concurrently, and waits until each is ready. Resumes a paused node, restarts a drained one,
    /// and skips one that is already running.
    public void start(List<NodePlan> nodes) throws ClusterException, InterruptedException {
        start(nodes, WaitPolicy.usual());
    }

    /// Starts the nodes, and waits until each is ready under the given wait policy.
    public void start(List<NodePlan> nodes, WaitPolicy policy) throws ClusterException, InterruptedException {
        requireNotSuspended();
        var started = withLock(() -> {
            requireOpen();
            var begun = new ArrayList<NodePlan>();
            for (var node : nodes) if (begin(node)) begun.add(node);
            return begun;
        });
        starts(policy).untilServing(started);
    }

    void requireOpen() throws ClusterException {
        if (isClosed) throw new ClusterException("the lab is shutting down", "start it again");
    }

    /// Returns a helper that waits for nodes to start. Do not hold the supervisor's lock while waiting: the
    /// watchdog may kill a slow node, and restarting that node needs the lock.
    StartWait starts(WaitPolicy policy) {
        return processes.starts(restarter::mayReplace, policy);
    }

    /// Starts or resumes a node. Returns false if it is already running and not drained. The caller must hold the
    /// lock.
    boolean begin(NodePlan node) throws ClusterException, InterruptedException {
        var known = processes.find(node);
        var state = known.map(NodeProcess::state).orElse(NodeProcess.State.STOPPED);
        if (state == NodeProcess.State.RUNNING) {
            // Restart only a node that reports being drained; leave an unresponsive one alone.
            if (processes.replication(node).filter(ReplicationReport::drained).isEmpty()) return false;
            stop(node, How.GRACEFUL);
            FreePorts.awaitFree(node, STOP_TIMEOUT);
        }
        if (state == NodeProcess.State.PAUSED) {
            known.get().resume();
            LOG.info("node resumed node={} pid={}", node.name(), known.get().pid());
            history.logEvent(Kind.RESUMED, node, "was resumed.");
            return true;
        }
        restarter.forget(node);
        launch(node);
        return true;
    }

    private void launch(NodePlan node) throws ClusterException {
        NodeDisks.requireInPlace(node);
        var process = processes.launch(node);
        restarter.watch(process);
        LOG.info("node started node={} pid={}", node.name(), process.pid());
        history.logEvent(Kind.STARTED, node, "was started.");
    }

    /// Restarts a node whose process exited unexpectedly.
    private void startAgain(NodeProcess ended) throws ClusterException, InterruptedException {
        withLock(() -> {
            var node = ended.plan();
            // The node may have been started in the meantime, or the lab may be shutting down.
            if (isClosed || processes.get(node) != ended) return false;
            FreePorts.awaitFree(node, STOP_TIMEOUT);
            launch(node);
            return true;
        });
    }

    /// Stops a node; it stays stopped until it is started. Returns the process id it had.
    public long stop(NodePlan node, How how) throws ClusterException, InterruptedException {
        return withLock(() -> {
            var process = processes
                    .find(node)
                    .filter(NodeProcess::isAlive)
                    .orElseThrow(
                            () -> LabProblem.conflict("node " + node.name() + " is not running", "start it first"));
            history.failovers().fault(node.name(), "stopped by the lab: " + how, System.currentTimeMillis());
            switch (how) {
                case KILL -> {
                    history.logEvent(Kind.KILLED, node, "was killed (SIGKILL).");
                    process.kill();
                }
                case PAUSE -> {
                    history.logEvent(
                            Kind.PAUSED,
                            node,
                            "was paused (SIGSTOP): its connections stay open, but it does not respond.");
                    process.pause();
                }
                case GRACEFUL -> {
                    history.logEvent(Kind.STOPPED, node, "was asked to shut down (SIGTERM).");
                    if (!process.stop(STOP_TIMEOUT)) LOG.warn("node had to be killed node={}", node.name());
                }
            }
            LOG.info("node stopped node={} pid={} how={}", node.name(), process.pid(), how);
            return process.pid();
        });
    }

    /// Stops a node gracefully and starts it again.
    public void restart(NodePlan node) throws ClusterException, InterruptedException {
        stop(node, How.GRACEFUL);
        FreePorts.awaitFree(node, STOP_TIMEOUT);
        start(List.of(node));
    }

    /// Returns the process state of every node, in plan order.
    public List<NodeView> states() {
        return plan.map(ClusterPlan::nodes).orElse(List.of()).stream()
                .map(this::state)
                .toList();
    }

    /// Returns the node's process state, with a human-readable description.
    public NodeView state(NodePlan node) {
        var process = processes.find(node);
        var words = switch (process.map(NodeProcess::state).orElse(NodeProcess.State.STOPPED)) {
            case RUNNING -> "running";
            case PAUSED -> "paused";
            case STOPPED -> "stopped";
            case CRASHED -> "crashed with code " + process.orElseThrow().exitCode();
        };
        var pid = process.filter(NodeProcess::isAlive).map(NodeProcess::pid);
        return new NodeView(node, words, pid, Optional.empty());
    }

    /// Returns whether any node was ever started, even if it has since exited.
    public boolean hasStarted() {
        return !processes.all().isEmpty();
    }

    /// Returns the nodes whose process is alive and not paused.
    public List<NodePlan> running() {
        return states().stream().filter(NodeView::isRunning).map(NodeView::plan).toList();
    }

    /// Shuts all nodes down concurrently, and kills those that do not exit in time. No node can be started
    /// afterwards.
    public void stopAll() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            isClosed = true;
            for (var process : processes.all()) requestStop(process);
            for (var process : processes.all()) awaitStop(process);
        } finally {
            lock.unlock();
        }
    }

    private static void requestStop(NodeProcess process) throws InterruptedException {
        try {
            process.requestStop();
        } catch (ClusterException e) {
            LOG.warn("shutdown request failed node={} reason={}", process.plan().name(), e.getMessage());
        }
    }

    private static void awaitStop(NodeProcess process) throws InterruptedException {
        if (!process.awaitEnd(STOP_TIMEOUT)) {
            LOG.warn("node had to be killed node={}", process.plan().name());
            process.kill();
        }
    }

    <T> T withLock(Call<T, ClusterException> change) throws ClusterException, InterruptedException {
        if (!lock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new ClusterException("another change to the cluster is still in progress", "try again in a moment");
        }
        try {
            return change.run();
        } finally {
            lock.unlock();
        }
    }
}
