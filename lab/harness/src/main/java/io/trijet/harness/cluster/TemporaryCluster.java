// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.harness.cluster.StartWait.Patience;
import io.trijet.tools.cluster.SettledRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// A cluster of node processes on free ports, in a directory that is deleted with it. One thread modifies it. If this
/// process exits concurrently, the exit waits for writes in progress, and nothing is written afterwards.
public final class TemporaryCluster implements AutoCloseable {
    private final PortBlock ports;
    private final List<String> hosts;
    private final ClusterDirectory directory;
    private final NodeProcesses processes;
    private final CleanUp cleanUp;
    private final TermLeaders termLeaders = new TermLeaders();
    private volatile ClusterPlan plan;
    private Optional<Path> keptLogs = Optional.empty();
    private boolean isRemoved;

    private TemporaryCluster(PortBlock ports, Options options, NodeCommand command) {
        this.ports = ports;
        this.hosts = options.hosts();
        this.plan = plan(options.shape(), options.directory());
        this.directory = new ClusterDirectory(options.directory(), options.ways(), options.settings());
        // The watchdog is not notified of pauses.
        this.processes = new NodeProcesses(command, NodeProcess::isAlive);
        this.cleanUp = CleanUp.of("remove-cluster", this::remove);
    }

    private ClusterPlan plan(ClusterShape shape, Path place) {
        return ClusterPlan.of(shape, place, PortPlan.startingAt(ports.first())).on(hosts);
    }

    /// Requested cluster: its shape, its directory, how members reach each other, the configuration keys that are other
    /// than usual, and the nodes' addresses if they are not on loopback. The directory may hold a stopped cluster.
    public record Options(
            ClusterShape shape, Path directory, PeerAddresses ways, Map<String, String> settings, List<String> hosts) {
        public Options {
            settings = Map.copyOf(settings);
            hosts = List.copyOf(hosts);
        }

        /// On loopback.
        public Options(ClusterShape shape, Path directory, PeerAddresses ways, Map<String, String> settings) {
            this(shape, directory, ways, settings, List.of());
        }
    }

    /// The usual nodes, which reach each other directly, with these keys of their configuration.
    public static TemporaryCluster start(ClusterShape shape, Path below, String prefix, Map<String, String> settings)
            throws ClusterException, InterruptedException {
        var options = new Options(shape, place(below, prefix), PeerAddresses.direct(), settings);
        return start(options, NodeCommand.ofThisProcess());
    }

    /// Forms it, starts all nodes, and waits until each shard has a leader and everyone is in sync.
    public static TemporaryCluster start(Options options, NodeCommand command)
            throws ClusterException, InterruptedException {
        var cluster = formatted(options, command);
        try {
            cluster.bringBack();
            return cluster;
        } catch (ClusterException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /// Forms it, and starts nothing.
    public static TemporaryCluster formatted(Options options, NodeCommand command)
            throws ClusterException, InterruptedException {
        var cluster = new TemporaryCluster(PortBlock.claim(), options, command);
        try {
            cluster.form();
            return cluster;
        } catch (ClusterException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /// A name for a new directory below that one. Call `create` once somebody would delete it: this process may be
    /// ended at any time.
    public static Path place(Path below, String prefix) {
        return below.toAbsolutePath().resolve(prefix + UUID.randomUUID());
    }

    public static void create(Path place) throws ClusterException {
        try {
            Files.createDirectories(place);
        } catch (IOException e) {
            throw new ClusterException(
                    place + " cannot be created: " + e.getMessage(), "choose another directory with --data", e);
        }
    }

    private synchronized void form() throws ClusterException, InterruptedException {
        requireThere();
        create(directory.path());
        directory.prepare(plan, processes.command());
    }

    private void requireThere() throws ClusterException {
        if (isRemoved) throw new ClusterException("this process is shutting down", "start it again");
    }

    public ClusterPlan plan() {
        return plan;
    }

    public Path path() {
        return directory.path();
    }

    public NodeApiClient http() {
        return processes.http();
    }

    /// For callers that supervise the processes.
    public NodeProcesses processes() {
        return processes;
    }

    /// The node's process, alive or not.
    public NodeProcess process(NodePlan node) {
        return processes.get(node);
    }

    /// Starts a node that does not run. It is not ready yet.
    public synchronized void restart(NodePlan node) throws ClusterException, InterruptedException {
        requireThere();
        if (isAlive(node)) throw new IllegalStateException(node.name() + " runs");
        processes.relaunch(node);
    }

    /// Kills a node, and gives it a new, empty disk in the place of its own. It is not started.
    public synchronized void loseDisk(NodePlan node) throws ClusterException, InterruptedException {
        requireThere();
        if (isAlive(node)) process(node).kill();
        directory.replaceDisk(node, processes.command());
    }

    public void awaitReady(NodePlan node) throws ClusterException, InterruptedException {
        starts(Patience.usual()).untilServing(List.of(node));
    }

    private StartWait starts(Patience patience) {
        return processes.starts(_ -> false, patience);
    }

    /// Starts or resumes every node that does not run, and waits until everyone is in sync.
    public void bringBack() throws ClusterException, InterruptedException {
        for (var node : plan.nodes()) {
            if (!isAlive(node)) restart(node);
            else if (process(node).state() == NodeProcess.State.PAUSED)
                process(node).resume();
        }
        try (var line = StartLine.onError()) {
            starts(Patience.reporting(line)).untilServing(plan.nodes());
            awaitSettled(Patience.reporting(line));
        }
    }

    private boolean isAlive(NodePlan node) {
        return processes.find(node).filter(NodeProcess::isAlive).isPresent();
    }

    /// Gives so many more nodes their names, ports and places. Configuring and starting them is up to the caller.
    public synchronized List<NodePlan> extend(int count) {
        var shape = plan.shape();
        plan = plan(new ClusterShape(shape.mode(), shape.nodes() + count, shape.shardCount(), shape.flush()), path());
        return plan.nodes().subList(shape.nodes(), shape.nodes() + count);
    }

    /// Who leads now.
    public Leaders leaders() {
        return new Leaders(this);
    }

    /// Who has led, by all that the nodes were asked so far.
    public TermLeaders termLeaders() {
        return termLeaders;
    }

    /// In the end the nodes' logs are copied into this directory, in place of what it holds.
    public synchronized void keepLogsIn(Path target) {
        keptLogs = Optional.of(target);
    }

    private void keepLogs(Path target) throws IOException {
        ClusterDirectory.deleteTree(target);
        Files.createDirectories(target);
        var logs = path().resolve("logs");
        if (!Files.exists(logs)) return;
        try (var files = Files.list(logs)) {
            for (var log : files.filter(Files::isRegularFile).toList())
                Files.copy(log, target.resolve(log.getFileName()));
        }
    }

    /// What the node says of its shards; empty if it does not answer.
    public Optional<ReplicationReport> replication(NodePlan node) throws InterruptedException {
        var account = processes.replication(node);
        for (var shard : account.map(ReplicationReport::shards).orElse(List.of())) termLeaders.note(node.name(), shard);
        return account;
    }

    /// Waits until each shard has a leader and everyone is in sync.
    public void awaitSettled() throws ClusterException, InterruptedException {
        awaitSettled(Patience.usual());
    }

    private void awaitSettled(Patience patience) throws ClusterException, InterruptedException {
        var given = starts(patience).until(plan.nodes(), this::isSettled);
        if (given.isPresent())
            throw new ClusterException(
                    "the replicas are not in sync; " + given.get(), "the nodes' logs are in " + directory.path());
    }

    /// As it is now.
    public boolean isSettled() throws InterruptedException {
        return SettledRule.isSettled(accounts());
    }

    /// The terms of all shards, added up: it grows with every election. Empty unless all nodes answer.
    public OptionalLong terms() throws InterruptedException {
        return accounts().isEmpty() ? OptionalLong.empty() : OptionalLong.of(termLeaders.opened());
    }

    /// Empty unless all answer.
    private List<ReplicationReport> accounts() throws InterruptedException {
        var accounts = new ArrayList<ReplicationReport>();
        for (var node : plan.nodes()) {
            var account = replication(node);
            if (account.isEmpty()) return List.of();
            accounts.add(account.get());
        }
        return accounts;
    }

    @Override
    public void close() {
        cleanUp.close();
    }

    private synchronized void remove() {
        if (isRemoved) return;
        isRemoved = true;
        try {
            processes.killAll();
            try {
                if (keptLogs.isPresent()) keepLogs(keptLogs.get());
            } finally {
                directory.discard();
                Files.deleteIfExists(directory.path());
            }
        } catch (InterruptedException e) {
            // The nodes notice by themselves when this process is gone.
            Thread.currentThread().interrupt();
        } catch (ClusterException | IOException e) {
            System.err.println("trijet: cleanup is incomplete: " + e.getMessage());
        } finally {
            processes.close();
            ports.close();
        }
    }
}
