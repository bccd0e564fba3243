// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.answer.NodeAccount;
import io.trijet.harness.cluster.StartWait.Patience;
import io.trijet.tools.cluster.SettledRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// A cluster of node processes on free ports, in a directory that is deleted with it. One thread changes it.
/// The end of this process may come meanwhile: it waits for what is being written, and nothing is written after
/// it.
public final class TemporaryCluster implements AutoCloseable {
    private final PortBlock ports;
    private final ClusterPlan plan;
    private final ClusterDirectory directory;
    private final NodeProcesses processes;
    private final CleanUp cleanUp;
    private boolean isRemoved;

    private TemporaryCluster(PortBlock ports, Wish wish, Path place, NodeCommand command) {
        this.ports = ports;
        this.plan = ClusterPlan.of(wish.shape(), place, PortPlan.startingAt(ports.first()));
        this.directory = new ClusterDirectory(place, wish.ways(), wish.settings());
        // Nobody tells a watchdog of a pause.
        this.processes = new NodeProcesses(command, NodeProcess::isAlive);
        this.cleanUp = CleanUp.of("remove-cluster", this::remove);
    }

    /// Requested cluster: its shape, the directory that its own is made in, the beginning of that one's name,
    /// how members reach each other, and the configuration keys that are other than usual.
    public record Wish(
            ClusterShape shape, Path below, String prefix, PeerAddresses ways, Map<String, String> settings) {
        public Wish {
            settings = Map.copyOf(settings);
        }

        /// Nothing other than usual.
        public Wish(ClusterShape shape, Path below, String prefix, PeerAddresses ways) {
            this(shape, below, prefix, ways, Map.of());
        }
    }

    /// The usual nodes, which reach each other directly, with these keys of their configuration.
    public static TemporaryCluster start(ClusterShape shape, Path below, String prefix, Map<String, String> settings)
            throws ClusterException, InterruptedException {
        var wish = new Wish(shape, below, prefix, PeerAddresses.direct(), settings);
        return start(wish, NodeCommand.ofThisProcess());
    }

    /// Forms it, starts all nodes, and waits until each group has a leader and everyone is in sync.
    public static TemporaryCluster start(Wish wish, NodeCommand command) throws ClusterException, InterruptedException {
        var cluster = new TemporaryCluster(PortBlock.claim(), wish, place(wish.below(), wish.prefix()), command);
        try {
            cluster.form();
            try (var line = StartLine.onError()) {
                cluster.starts(Patience.telling(line)).untilServing(cluster.plan.nodes());
                cluster.awaitSettled(Patience.telling(line));
            }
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
            throw new ClusterException(place + " cannot be made: " + e.getMessage(), "choose another with --data", e);
        }
    }

    private synchronized void form() throws ClusterException, InterruptedException {
        requireThere();
        create(directory.path());
        directory.prepare(plan, processes.command());
        for (var node : plan.nodes()) processes.launch(node);
    }

    private void requireThere() throws ClusterException {
        if (isRemoved) throw new ClusterException("this process is ending", "begin it again");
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

    /// For whoever watches over them.
    public NodeProcesses processes() {
        return processes;
    }

    /// The node's process, alive or not.
    public NodeProcess process(NodePlan node) {
        return processes.get(node);
    }

    /// Starts a node whose process has ended. It is not ready yet.
    public synchronized void restart(NodePlan node) throws ClusterException, InterruptedException {
        requireThere();
        if (process(node).isAlive()) throw new IllegalStateException(node.name() + " runs");
        processes.relaunch(node);
    }

    /// Kills a node, and gives it a new, empty disk in the place of its own. It is not started.
    public synchronized void loseDisk(NodePlan node) throws ClusterException, InterruptedException {
        requireThere();
        process(node).kill();
        directory.replaceDisk(node, processes.command());
    }

    public void awaitReady(NodePlan node) throws ClusterException, InterruptedException {
        starts(Patience.usual()).untilServing(List.of(node));
    }

    private StartWait starts(Patience patience) {
        return processes.starts(_ -> false, patience);
    }

    /// Starts the node if it does not run, and waits until everyone is in sync again.
    public void bringBack(NodePlan node) throws ClusterException, InterruptedException {
        if (!process(node).isAlive()) restart(node);
        awaitReady(node);
        awaitSettled();
    }

    /// What the node says of its groups; empty if it does not answer.
    public Optional<NodeAccount> replication(NodePlan node) throws InterruptedException {
        return processes.replication(node);
    }

    /// Waits until each group has a leader and everyone is in sync.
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

    /// The terms of all groups, added up: it grows with every election. Empty unless all nodes answer.
    public OptionalLong terms() throws InterruptedException {
        var terms = new HashMap<String, Long>();
        var accounts = accounts();
        for (var account : accounts)
            for (var group : account.groups()) terms.merge(group.group(), group.term(), Math::max);
        long sum = terms.values().stream().mapToLong(Long::longValue).sum();
        return accounts.isEmpty() ? OptionalLong.empty() : OptionalLong.of(sum);
    }

    /// Empty unless all answer.
    private List<NodeAccount> accounts() throws InterruptedException {
        var accounts = new ArrayList<NodeAccount>();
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
        isRemoved = true;
        try {
            processes.killAll();
            directory.discard();
            Files.deleteIfExists(directory.path());
        } catch (InterruptedException e) {
            // The nodes notice by themselves when this process is gone.
            Thread.currentThread().interrupt();
        } catch (ClusterException | IOException e) {
            System.err.println("trijet: not everything is cleaned up: " + e.getMessage());
        } finally {
            processes.close();
            ports.close();
        }
    }
}
