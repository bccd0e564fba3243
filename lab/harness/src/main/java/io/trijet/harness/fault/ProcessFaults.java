// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.machine.BackgroundCommand;
import io.trijet.harness.machine.Prerequisite;
import io.trijet.harness.machine.ProcessUsage;
import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/// Faults of a node's process: it crashes, hangs, or is short of CPU time or memory.
final class ProcessFaults {
    private static final List<Long> LIVES_MILLIS = List.of(200L, 1_500L, 700L, 3_000L, 1_000L);
    /// A shell script that alternately resumes and stops a process until that process exits.
    private static final String STARVE =
            "while kill -CONT \"$1\"; do sleep \"$2\"; kill -STOP \"$1\"; sleep \"$3\"; done";

    private static final int SAMPLE_COUNT = 20;
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(17);
    private static final Duration STOPS_WITHIN = Duration.ofMillis(500);
    private static final int QUOTA_MILLIS = 20;
    private static final int NEIGHBOURS = 30;
    private static final long ROOM_BYTES = 1 << 20;

    private ProcessFaults() {}

    /// Kills all the given nodes with SIGKILL.
    static Injection kill(FaultScene stage, List<NodePlan> nodes) throws InterruptedException {
        boolean wereAlive = nodes.stream().allMatch(node -> stage.process(node).isAlive());
        for (var node : nodes) stage.process(node).kill();
        return new Injection(
                () -> wereAlive
                        && nodes.stream().noneMatch(node -> stage.process(node).isAlive()),
                () -> {
                    for (var node : nodes) stage.start(node);
                });
    }

    /// Pauses the nodes with SIGSTOP: their sockets stay open, but they do not respond.
    static Injection pause(FaultScene stage, List<NodePlan> nodes) throws ClusterException, InterruptedException {
        for (var node : nodes) stage.process(node).pause();
        return new Injection(
                () -> {
                    // A busy process stops once each of its threads has noticed the signal.
                    for (var node : nodes)
                        if (!Polling.until(STOPS_WITHIN, SAMPLE_INTERVAL, () -> isStopped(stage, node))) return false;
                    return true;
                },
                () -> {
                    for (var node : nodes) {
                        // A watchdog may have killed it.
                        if (stage.process(node).isAlive()) stage.process(node).resume();
                        else stage.start(node);
                    }
                });
    }

    /// Simulates a power failure, in which nodes go silent without closing their connections. The nodes are paused
    /// with SIGSTOP; healing the fault kills and restarts them.
    static Injection dark(FaultScene stage, List<NodePlan> nodes) throws ClusterException, InterruptedException {
        return new Injection(
                pause(stage, nodes).hadEffect(), () -> kill(stage, nodes).heal().run());
    }

    private static boolean isStopped(FaultScene stage, NodePlan node) throws IOException {
        var process = stage.process(node);
        return process.isAlive() && ProcessUsage.isStopped(process.pid());
    }

    /// Repeatedly kills and immediately restarts a node, sometimes before its startup has finished.
    static Injection storm(FaultScene stage, NodePlan node) throws ClusterException, InterruptedException {
        int deaths = 0;
        for (long life : LIVES_MILLIS) {
            if (stage.process(node).isAlive()) deaths++;
            stage.process(node).kill();
            stage.start(node);
            Thread.sleep(life);
        }
        boolean hasAlwaysDied = deaths == LIVES_MILLIS.size();
        return new Injection(() -> hasAlwaysDied, () -> stage.start(node));
    }

    /// Limits a node to `runsMillis` of every 100 ms. A shell script stops and resumes the process, which imitates
    /// a CPU quota without root or cgroups.
    static Injection starve(FaultScene stage, NodePlan node, int runsMillis) throws IOException {
        var pid = Long.toString(stage.process(node).pid());
        var line = List.of("sh", "-c", STARVE, "starve", pid, seconds(runsMillis), seconds(100 - runsMillis));
        var shell = BackgroundCommand.start(stage.log("starve.log"), line);
        return new Injection(() -> isMostlyStopped(stage, node), () -> {
            shell.end();
            if (stage.process(node).isAlive()) stage.process(node).resume();
            stage.start(node);
        });
    }

    private static String seconds(int millis) {
        return String.format(Locale.ROOT, "0.%03d", millis);
    }

    private static boolean isMostlyStopped(FaultScene stage, NodePlan node) throws IOException, InterruptedException {
        int stopped = 0;
        for (int i = 0; i < SAMPLE_COUNT; i++) {
            if (isStopped(stage, node)) stopped++;
            Thread.sleep(SAMPLE_INTERVAL);
        }
        return stopped > SAMPLE_COUNT / 2;
    }

    /// Limits each node to 20 ms of CPU time per 100 ms, like a container with a fifth of a core. All its threads
    /// stall once the quota is used up.
    ///
    /// Uses the kernel's quota if cgroup v1 has a writable `cpu` controller, and signals otherwise.
    static Injection quota(FaultScene stage, List<NodePlan> nodes) throws IOException {
        boolean isKernels = Prerequisite.CPU_CONTROLLER.isMet();
        stage.report("the quota is " + (isKernels ? "a control group's" : "enforced by signals"));
        var limits = new ArrayList<Injection>();
        for (var node : nodes) limits.add(isKernels ? throttle(stage, node) : starve(stage, node, QUOTA_MILLIS));
        return new Injection(
                () -> {
                    for (var limit : limits) if (!limit.hadEffect().holds()) return false;
                    return true;
                },
                () -> {
                    for (var limit : limits) limit.heal().run();
                });
    }

    private static Injection throttle(FaultScene stage, NodePlan node) throws IOException {
        var limits = Map.of("cpu.cfs_period_us", 100_000L, "cpu.cfs_quota_us", QUOTA_MILLIS * 1_000L);
        Predicate<String> showsIt = line -> line.startsWith("nr_throttled ") && !line.endsWith(" 0");
        return new ControlGroup(stage, node, Prerequisite.CPU_GROUPS).limit(limits, "cpu.stat", showsIt);
    }

    /// Moves a node into a control group with a low memory limit, which counts all later allocations, including
    /// page cache. The kernel reclaims pages, and kills the node if that is not enough.
    static Injection littleMemory(FaultScene stage, NodePlan node) throws IOException {
        return new ControlGroup(stage, node, Prerequisite.MEMORY_CONTROLLER)
                .limit(Map.of("memory.limit_in_bytes", ROOM_BYTES), "memory.failcnt", count -> !count.equals("0"));
    }

    /// A dedicated control group (cgroup v1) that limits one node's resources. `all` is the unlimited parent group.
    private record ControlGroup(FaultScene stage, NodePlan node, Path all) {
        private Path own() {
            return all.resolve("trijet-chaos-" + ProcessHandle.current().pid() + "-" + node.name());
        }

        /// Creates the cgroup with the given limits, and moves the node into it. To check that the node has hit
        /// a limit, the predicate `showsIt` is applied to the lines of the cgroup's statistics file, `file`.
        Injection limit(Map<String, Long> limits, String file, Predicate<String> showsIt) throws IOException {
            stage.closeAtEnd(this::free);
            Files.createDirectories(own());
            for (var limit : limits.entrySet())
                Files.writeString(
                        own().resolve(limit.getKey()), limit.getValue().toString());
            move(own());
            return new Injection(
                    () -> Files.readAllLines(own().resolve(file)).stream().anyMatch(showsIt), () -> {
                        free();
                        stage.start(node);
                    });
        }

        private void move(Path to) throws IOException {
            Files.writeString(
                    to.resolve("cgroup.procs"),
                    Long.toString(stage.process(node).pid()));
        }

        private void free() throws IOException {
            if (!Files.exists(own())) return;
            if (stage.process(node).isAlive()) move(all);
            Files.delete(own());
        }
    }

    /// Starts CPU-bound processes that compete with the nodes. Each exits after five minutes, even if this process
    /// dies.
    static Injection busyNeighbours(FaultScene stage) throws IOException {
        var line = List.of("timeout", "300", "sh", "-c", "while :; do :; done");
        var running = new ArrayList<BackgroundCommand>();
        for (int i = 0; i < NEIGHBOURS; i++) running.add(BackgroundCommand.start(stage.log("busy.log"), line));
        return new Injection(() -> running.stream().allMatch(BackgroundCommand::isAlive), () -> {
            for (var one : running) one.end();
        });
    }
}
