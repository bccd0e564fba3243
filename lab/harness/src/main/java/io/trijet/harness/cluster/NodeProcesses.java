// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.harness.cluster.StartWait.WaitPolicy;
import io.trijet.watchdog.Watchdog;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/// Starts, queries and monitors the nodes of one cluster as child processes, for the lab, for trials and for tests.
///
/// Any thread may read. Callers must not start or stop the same node concurrently.
public final class NodeProcesses implements Watchdog.Nodes, AutoCloseable {
    private static final Duration PORT_RELEASE_TIMEOUT = Duration.ofSeconds(10);

    private final Predicate<NodeProcess> isWatched;
    private final NodeApiClient http = new NodeApiClient();
    private final Map<String, NodeProcess> processes = new ConcurrentSkipListMap<>();
    private volatile NodeCommand command;

    /// Creates an empty set of processes. `isWatched` selects those that a watchdog may kill if they hang.
    public NodeProcesses(NodeCommand command, Predicate<NodeProcess> isWatched) {
        this.command = command;
        this.isWatched = isWatched;
    }

    public NodeCommand command() {
        return command;
    }

    /// Makes nodes start with another command from now on. Running nodes keep theirs until they restart.
    public void install(NodeCommand next) {
        command = next;
    }

    /// Returns the client for the nodes' HTTP API.
    public NodeApiClient http() {
        return http;
    }

    /// Starts a node without waiting until it is ready.
    public NodeProcess launch(NodePlan node) throws ClusterException {
        var process = NodeProcess.start(node, command);
        processes.put(node.name(), process);
        return process;
    }

    /// Starts a node once its previous process has released its ports.
    public NodeProcess relaunch(NodePlan node) throws ClusterException, InterruptedException {
        FreePorts.awaitFree(node, PORT_RELEASE_TIMEOUT);
        return launch(node);
    }

    /// Returns the node's latest process, which may have exited; empty if the node was never started.
    public Optional<NodeProcess> find(NodePlan node) {
        return Optional.ofNullable(processes.get(node.name()));
    }

    /// Returns the node's latest process. Throws if the node was never started.
    public NodeProcess get(NodePlan node) {
        return find(node).orElseThrow(() -> new IllegalArgumentException(node.name() + " was never started"));
    }

    public Collection<NodeProcess> all() {
        return processes.values();
    }

    /// Returns a `StartWait` for these nodes. `isReplaced` tests whether an exited process will be restarted.
    public StartWait starts(Predicate<NodeProcess> isReplaced, WaitPolicy policy) {
        return new StartWait(this::get, isReplaced, http, policy);
    }

    /// Returns the node's replication report; empty if the node does not respond.
    public Optional<ReplicationReport> replication(NodePlan node) throws InterruptedException {
        if (find(node)
                .filter(process -> process.state() == NodeProcess.State.RUNNING)
                .isEmpty()) return Optional.empty();
        try {
            return Optional.of(http.replication(node));
        } catch (IOException | NodeApiClient.Rejected e) {
            return Optional.empty();
        }
    }

    @Override
    public List<Watchdog.Watched> watched() {
        return processes.values().stream()
                .filter(isWatched)
                .map(process -> new Watchdog.Watched(process.plan().name(), process.pid()))
                .toList();
    }

    @Override
    public boolean isLive(Watchdog.Watched node, Duration within) throws InterruptedException {
        var process = processes.get(node.name());
        return process != null && http.isLive(process.plan(), within);
    }

    @Override
    public void kill(Watchdog.Watched hung) throws InterruptedException {
        var process = processes.get(hung.name());
        if (process != null && process.pid() == hung.pid() && isWatched.test(process)) process.killAsHung();
    }

    /// Kills all running nodes: a cluster that is deleted right afterwards needs no clean shutdown.
    public void killAll() throws InterruptedException {
        for (var process : processes.values()) if (process.isAlive()) process.kill();
    }

    /// Closes the HTTP client. Does not stop the processes.
    @Override
    public void close() {
        http.close();
    }
}
