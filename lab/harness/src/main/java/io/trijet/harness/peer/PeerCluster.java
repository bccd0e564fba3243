// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import io.trijet.harness.cluster.CleanUp;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.PortBlock;
import io.trijet.harness.cluster.TemporaryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;

/// A cluster of another product, to be measured: its processes by name, with their own loopback ports and directory.
/// Closing it kills them and deletes the directory. One thread modifies it.
public abstract sealed class PeerCluster implements AutoCloseable permits KafkaCluster, RocketMqCluster {
    private static final Duration READY_WITHIN = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(100);

    private final PeerProduct product;
    private final PortBlock ports = PortBlock.claim();
    private final Path directory;
    private final Map<String, PeerProcess> processes = new ConcurrentSkipListMap<>();
    private final CleanUp cleanUp = CleanUp.of("remove-peer", this::remove);

    /// Nothing runs yet. Its directory, below that one, is not made yet.
    PeerCluster(PeerProduct product, Path below) throws ClusterException {
        this.product = product;
        this.directory = TemporaryCluster.place(below, "trijet-peer-");
    }

    /// Starts all of it.
    abstract void begin() throws ClusterException, InterruptedException;

    /// The names of its brokers among its processes.
    abstract List<String> brokerNames();

    /// Where clients find it, as that product's official client wants it.
    public abstract String addresses();

    /// Where clients of RocketMQ's version 5 find it; empty if nowhere.
    public String endpoints() {
        return "";
    }

    /// In words, with all that one must know to compare it.
    public abstract String describe();

    /// The cluster once it has begun. If it does not, nothing of it is left.
    static <C extends PeerCluster> C begun(C cluster) throws ClusterException, InterruptedException {
        try {
            cluster.begin();
            return cluster;
        } catch (ClusterException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    final int firstPort() {
        return ports.first();
    }

    public final Path directory() {
        return directory;
    }

    /// The process ids of its brokers, by name.
    public final SortedMap<String, Long> brokers() {
        var brokers = new TreeMap<String, Long>();
        for (var name : brokerNames()) brokers.put(name, named(name).process().pid());
        return brokers;
    }

    /// Makes the directory with these files.
    final void write(Map<Path, String> files) throws ClusterException {
        TemporaryCluster.create(directory);
        try {
            for (var file : files.entrySet()) Files.writeString(file.getKey(), file.getValue());
        } catch (IOException e) {
            throw new ClusterException(
                    directory + " cannot be written: " + e.getMessage(), "choose another directory with --data", e);
        }
    }

    /// Starts what has that name, anew if it was there before.
    final void launch(String name, PeerProcess.Program program) throws ClusterException {
        var title = product.title() + "'s " + name;
        processes.put(
                name, PeerProcess.start(title, program, directory.resolve(name), directory.resolve(name + ".log")));
    }

    /// The process, alive or not.
    final PeerProcess named(String name) {
        var process = processes.get(name);
        if (process == null) throw new IllegalArgumentException(name + " was never started");
        return process;
    }

    /// Waits for the end of what does something once.
    final void awaitSuccess(String name) throws ClusterException, InterruptedException {
        named(name).awaitSuccess();
        processes.remove(name);
    }

    /// Throws if one of its processes has ended, with what that said last.
    public final void requireAlive() throws ClusterException {
        for (var process : processes.values()) process.requireAlive();
    }

    /// Waits until that is so, all processes being alive; `otherwise` says what is missing.
    final void await(String otherwise, BooleanSupplier condition) throws ClusterException, InterruptedException {
        long deadline = System.nanoTime() + READY_WITHIN.toNanos();
        while (!condition.getAsBoolean()) {
            requireAlive();
            if (System.nanoTime() - deadline > 0)
                throw new ClusterException(
                        product.title() + ": after " + READY_WITHIN.toSeconds() + " s " + otherwise,
                        "the machine may be overloaded; retry");
            Thread.sleep(POLL);
        }
    }

    @Override
    public final void close() {
        cleanUp.close();
    }

    private synchronized void remove() {
        try {
            for (var process : processes.values()) process.kill();
            ClusterDirectory.deleteTree(directory);
        } catch (InterruptedException e) {
            // They notice by themselves when this process is gone.
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            System.err.println("trijet: cleanup is incomplete: " + e.getMessage());
        } finally {
            ports.close();
        }
    }
}
