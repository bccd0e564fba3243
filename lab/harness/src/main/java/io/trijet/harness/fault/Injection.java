// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.NodePlan;
import java.io.IOException;
import java.util.List;

/// A fault that was injected into particular nodes. Single-threaded.
///
/// `hadEffect` says whether the fault had its intended effect, as far as is visible from outside; it is called before
/// healing. A run in which a fault had no effect proves nothing. `heal` is called once: it reverts the fault and
/// restarts the nodes that it terminated, which may then have to catch up.
public record Injection(Check hadEffect, Work heal) {
    /// A check of whether a fault had its intended effect on the nodes.
    public interface Check {
        boolean holds() throws ClusterException, IOException, InterruptedException;
    }

    /// An action on the cluster's nodes, such as healing a fault.
    public interface Work {
        void run() throws ClusterException, IOException, InterruptedException;
    }

    /// Injects a fault. `nodes` has one element, except that `KILL`, `PAUSE`, `DARK` and `QUOTA` accept several.
    public static Injection inject(FaultScene stage, FaultKind kind, List<NodePlan> nodes)
            throws ClusterException, IOException, InterruptedException {
        var node = nodes.getFirst();
        return switch (kind) {
            case KILL -> ProcessFaults.kill(stage, nodes);
            case PAUSE -> ProcessFaults.pause(stage, nodes);
            case DARK -> ProcessFaults.dark(stage, nodes);
            case STORM -> ProcessFaults.storm(stage, node);
            case STARVE -> ProcessFaults.starve(stage, node, 10);
            case BUSY -> ProcessFaults.busyNeighbours(stage);
            case QUOTA -> ProcessFaults.quota(stage, nodes);
            case LITTLE_MEMORY -> ProcessFaults.littleMemory(stage, node);
            case NO_FILES -> ConnectionFaults.noFiles(stage, node);
            case FEW_FILES -> ConnectionFaults.fewFiles(stage, node);
            case HALF_FRAMES -> ConnectionFaults.halfFrames(stage, node);
            case WIPE -> NodeDiskFaults.wipe(stage, node);
            case ISOLATE, PART, MUTE, DEAF, FLAP, DELAY, LATE, LAG, LOSS -> LinkFault.inject(stage, kind, node);
            case ROT_OLD, ROT_NEW, ROT_LIVE -> NodeDiskFaults.rot(stage, kind, node);
            case DELETE_SEGMENT, DELETE_INDEX -> NodeDiskFaults.delete(stage, kind, node);
            case SLOW_FSYNC, LATE_FSYNC, HANG_FSYNC, FAIL_FSYNC -> NodeDiskFaults.traceFsync(stage, kind, node);
            case FREEZE_DISK -> NodeDiskFaults.freeze(stage, node);
            case FULL_DISK -> NodeDiskFaults.fill(stage, node);
            case CLOCK_AHEAD, CLOCK_BACK -> ClockJump.inject(stage, kind, node);
        };
    }
}
