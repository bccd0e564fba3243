// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import io.trijet.harness.cluster.CleanUp;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.Leaders;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodeLogFiles;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.harness.fault.Injection.Work;
import io.trijet.harness.machine.FsyncTracer;
import io.trijet.harness.machine.SmallVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/// Faults of a node's disk: corrupted or deleted files, and a full, slow or hanging disk.
final class NodeDiskFaults {
    private static final List<String> DERIVED = List.of("queues", "keys", "checkpoints");
    private static final Map<FaultKind, Integer> FSYNC_MILLIS =
            Map.of(FaultKind.LATE_FSYNC, 100, FaultKind.SLOW_FSYNC, 300, FaultKind.HANG_FSYNC, 6_000);
    private static final Duration TRANSFERS_WITHIN = Duration.ofSeconds(20);

    private NodeDiskFaults() {}

    /// Simulates bit rot by flipping bits in each shard's oldest or active log segment. The node is killed first
    /// and then restarted, except for `ROT_LIVE`, where it sees the damage through the page cache. A shard with
    /// only an active segment is skipped if the fault targets the oldest.
    static Injection rot(FaultScene stage, FaultKind kind, NodePlan node)
            throws ClusterException, IOException, InterruptedException {
        if (kind != FaultKind.ROT_LIVE) stage.process(node).kill();
        boolean isFlipped = false;
        for (var shard : NodeLogFiles.shards(node)) {
            var segments = NodeLogFiles.segments(shard);
            boolean isNew = kind == FaultKind.ROT_NEW && !segments.isEmpty();
            if (isNew) flip(stage, node, segments.getLast(), List.of(2));
            else if (segments.size() > 1)
                flip(stage, node, segments.getFirst(), kind == FaultKind.ROT_LIVE ? List.of(3) : List.of(5, 3, 2));
            isFlipped |= isNew || segments.size() > 1;
        }
        return startedAgain(stage, node, isFlipped);
    }

    /// Flips bits in the used part of a file. `parts` gives their positions as divisors: 2 is the middle, and 3 is
    /// a third of the way in.
    private static void flip(FaultScene stage, NodePlan node, Path file, List<Integer> parts) throws IOException {
        long used = NodeLogFiles.usedBytes(file);
        for (int part : parts) {
            NodeLogFiles.flip(file, used / part);
            stage.report(node.name() + ": bit flipped in " + node.data().relativize(file) + " at " + used / part
                    + " of " + used);
        }
    }

    private static Injection startedAgain(FaultScene stage, NodePlan node, boolean hadEffect)
            throws ClusterException, InterruptedException {
        stage.start(node);
        return new Injection(() -> hadEffect, () -> stage.start(node));
    }

    /// Kills the node, deletes each shard's oldest segment or all files derived from the log, and restarts the
    /// node.
    static Injection delete(FaultScene stage, FaultKind kind, NodePlan node)
            throws ClusterException, IOException, InterruptedException {
        stage.process(node).kill();
        boolean isDeleted = false;
        for (var shard : NodeLogFiles.shards(node)) {
            var segments = NodeLogFiles.segments(shard);
            var files = kind == FaultKind.DELETE_INDEX
                    ? DERIVED.stream().map(shard::resolve).filter(Files::exists).toList()
                    : segments.subList(0, segments.size() < 2 ? 0 : 1);
            for (var file : files) {
                ClusterDirectory.deleteTree(file);
                stage.report(node.name() + ": " + node.data().relativize(file) + " deleted");
                isDeleted = true;
            }
        }
        return startedAgain(stage, node, isDeleted);
    }

    /// Kills the node and replaces its disk with an empty one.
    static Injection wipe(FaultScene stage, NodePlan node) throws ClusterException, InterruptedException {
        stage.cluster().loseDisk(node);
        stage.noteLostDisk();
        return new Injection(
                () -> {
                    try (var files = Files.walk(node.data())) {
                        return files.noneMatch(NodeLogFiles::isSegment);
                    }
                },
                () -> stage.start(node));
    }

    /// Delays or fails every fsync of a running node. The effect is checked in strace's output.
    static Injection traceFsync(FaultScene stage, FaultKind kind, NodePlan node) throws IOException {
        var trace = stage.log(node.name() + "-" + kind + ".strace");
        var log = stage.log("strace.log");
        long pid = stage.process(node).pid();
        var tracer = kind == FaultKind.FAIL_FSYNC
                ? FsyncTracer.failing(pid, trace, log)
                : FsyncTracer.slow(pid, Objects.requireNonNull(FSYNC_MILLIS.get(kind)), trace, log);
        return new Injection(
                () -> {
                    if (!Files.exists(trace)) return false;
                    try (var lines = Files.lines(trace)) {
                        return lines.anyMatch(line -> line.contains("INJECTED") || line.contains("DELAYED"));
                    }
                },
                () -> {
                    tracer.end();
                    stage.start(node);
                });
    }

    /// Moves a node's data to its own file system with about 64 MiB free, restarts the node, and waits until all
    /// replicas are in sync. At the end of the run, `thaw` is called to unfreeze the file system, which is then
    /// unmounted and deleted with the cluster.
    private static SmallVolume moveToOwnVolume(FaultScene stage, NodePlan node, Work thaw)
            throws ClusterException, IOException, InterruptedException {
        var volume = SmallVolume.of(node);
        stage.process(node).kill();
        volume.move();
        stage.closeAtEnd(CleanUp.of("unmount-" + node.name(), () -> unmount(stage, node, thaw))::close);
        stage.start(node);
        stage.cluster().awaitReady(node);
        stage.settle();
        return volume;
    }

    /// Thaws the node's file system, kills the node, and unmounts the file system.
    private static void unmount(FaultScene stage, NodePlan node, Work thaw) {
        try {
            thaw.run();
            stage.process(node).kill();
            ShortProcess.require("umount", "-l", node.data().toString());
        } catch (ClusterException | IOException e) {
            System.err.println("trijet: " + node.data() + " is still mounted: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Fills a node's disk completely. The fault takes effect when the node needs more space.
    static Injection fill(FaultScene stage, NodePlan node) throws ClusterException, IOException, InterruptedException {
        var volume = moveToOwnVolume(stage, node, () -> {});
        volume.fill();
        stage.report(node.name() + ": its disk is full");
        return new Injection(() -> stage.countInLog(node, "No space left") > 0, () -> {
            volume.empty();
            stage.start(node);
        });
    }

    /// Freezes the file system that holds a node's data (`fsfreeze`), as a volume snapshot would. Every write then
    /// hangs, and even SIGKILL cannot end the writer. The fault counts as effective if the node logs that its event
    /// loop is blocked.
    static Injection freeze(FaultScene stage, NodePlan node)
            throws ClusterException, IOException, InterruptedException {
        var leaders = stage.cluster().leaders();
        var led = leaders.ledBy(List.of(node)).keySet();
        var isFrozen = new AtomicBoolean();
        Work thaw = () -> {
            if (!isFrozen.get()) return;
            ShortProcess.require("fsfreeze", "--unfreeze", node.data().toString());
            isFrozen.set(false);
        };
        moveToOwnVolume(stage, node, thaw);
        for (var brokerName : led) transferBack(stage, node, brokerName);
        var leads = leaders.ledBy(List.of(node)).keySet();
        // Set first, so that an exit of this process in between does not leave the file system frozen.
        isFrozen.set(true);
        try {
            ShortProcess.require("fsfreeze", "--freeze", node.data().toString());
        } catch (IOException e) {
            isFrozen.set(false);
            throw e;
        }
        stage.report(node.name() + ": its file system is frozen; it is the leader of " + leads);
        return new Injection(() -> stage.countInLog(node, "event loop blocked") > 0, () -> {
            thaw.run();
            stage.start(node);
        });
    }

    /// Transfers a shard's leadership back to `node`. Setting up the disk fault restarts the node, which loses its
    /// leadership, but the fault is meant to hit a leader.
    private static void transferBack(FaultScene stage, NodePlan node, String brokerName)
            throws IOException, InterruptedException {
        if (!stage.cluster().plan().mode().electsLeaders()) return;
        var leader = stage.cluster()
                .leaders()
                .of(brokerName)
                .map(Leaders.Leader::node)
                .orElse(node);
        if (leader.equals(node)) return;
        try {
            stage.cluster().http().transfer(leader, brokerName, node.name(), TRANSFERS_WITHIN);
        } catch (NodeApiClient.Rejected e) {
            stage.report(brokerName + " was not transferred back to " + node.name() + ": " + e.detail());
        }
    }
}
