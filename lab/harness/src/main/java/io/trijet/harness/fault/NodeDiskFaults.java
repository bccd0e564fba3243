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

    /// Flips bits on disk. A stopped node reads them at startup; a running node sees them through the shared page
    /// cache. An old segment exists only if there is a newer one.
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

    /// At so many parts of what is used.
    private static void flip(FaultScene stage, NodePlan node, Path file, List<Integer> parts) throws IOException {
        long used = NodeLogFiles.usedBytes(file);
        for (int part : parts) {
            NodeLogFiles.flip(file, used / part);
            stage.report(node.name() + ": bit flipped in " + node.data().relativize(file) + " at " + used / part
                    + " of " + used);
        }
    }

    private static Injection startedAgain(FaultScene stage, NodePlan node, boolean hasBitten)
            throws ClusterException, InterruptedException {
        stage.start(node);
        return new Injection(() -> hasBitten, () -> stage.start(node));
    }

    /// Files of a node that is down are gone: its oldest segment, or all that is derived from the log.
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

    /// A crash, and an empty disk in the place of the node's own.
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

    /// Every fsync of a node that runs is held, or fails. strace writes of its own doing.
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

    /// Moves a node's data to a file system of its own, with some 64 MiB left. What it had goes with the
    /// cluster's directory. The node runs there, and everyone is in sync, when this returns. `thaw` lets
    /// writers go on that hang.
    private static SmallVolume moveToOwnVolume(FaultScene stage, NodePlan node, Work thaw)
            throws ClusterException, IOException, InterruptedException {
        var volume = SmallVolume.of(node);
        stage.process(node).kill();
        volume.move();
        stage.leave(CleanUp.of("unmount-" + node.name(), () -> unmount(stage, node, thaw))::close);
        stage.start(node);
        stage.cluster().awaitReady(node);
        stage.settle();
        return volume;
    }

    /// The node is ended first.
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

    /// A node's disk is filled to the last byte, and the node wants more than it has.
    static Injection fill(FaultScene stage, NodePlan node) throws ClusterException, IOException, InterruptedException {
        var volume = moveToOwnVolume(stage, node, () -> {});
        volume.fill();
        stage.report(node.name() + ": its disk is full");
        return new Injection(() -> stage.countInLog(node, "No space left") > 0, () -> {
            volume.empty();
            stage.start(node);
        });
    }

    /// The file system that has a node's data is frozen (`fsfreeze`), as for a volume snapshot: every write
    /// hangs until it is thawed, and not even SIGKILL ends who writes. The node says so itself, once somebody
    /// notices who does not hang.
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
        for (var cgroup : led) giveBack(stage, node, cgroup);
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

    /// What it led before it was restarted is to hang with it.
    private static void giveBack(FaultScene stage, NodePlan node, String cgroup)
            throws IOException, InterruptedException {
        if (!stage.cluster().plan().mode().electsLeaders()) return;
        var leader =
                stage.cluster().leaders().of(cgroup).map(Leaders.Leader::node).orElse(node);
        if (leader.equals(node)) return;
        try {
            stage.cluster().http().transfer(leader, cgroup, node.name(), TRANSFERS_WITHIN);
        } catch (NodeApiClient.Rejected e) {
            stage.report(cgroup + " was not transferred back to " + node.name() + ": " + e.detail());
        }
    }
}
