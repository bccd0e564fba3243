// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.cluster;

import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.FreePorts;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.StartWait.WaitPolicy;
import io.trijet.harness.machine.SmallVolume;
import io.trijet.harness.rounds.Polling.Call;
import io.trijet.lab.http.LabProblem;
import java.io.IOException;
import java.util.List;

/// Modifies the data directories of supervised nodes. The node is stopped during the change and cannot be started.
public record NodeDisks(Supervisor supervisor, ClusterDirectory directory, NodeCommand command) {
    /// Simulates a disk replacement: kills the node, erases its data, and restarts it with a newly formatted
    /// directory.
    public void wipe(NodePlan node) throws ClusterException, InterruptedException {
        supervisor.requireNotSuspended();
        if (supervisor.plan().orElseThrow().nodes().size() == 1) {
            throw LabProblem.conflict(
                    node.name() + " holds the only replica",
                    "wipe a node of a cluster with several nodes: ./trijet up --mode raft");
        }
        if (supervisor.state(node).pid().isPresent()) supervisor.stop(node, Supervisor.How.KILL);
        supervisor.withLock(() -> {
            directory.replaceDisk(node, command);
            return node;
        });
        FreePorts.awaitFree(node, Supervisor.STOP_TIMEOUT);
        supervisor.start(List.of(node));
    }

    /// Stops a node, runs `work` on its files, and restarts the node if it was running. No other thread can start
    /// it meanwhile. The node is restarted even if `work` fails, provided that its data directory is in place.
    public void whileStopped(NodePlan node, Call<?, ClusterException> work)
            throws ClusterException, InterruptedException {
        boolean wasRunning = supervisor.withLock(() -> {
            supervisor.requireOpen();
            var state = supervisor.state(node);
            if (state.pid().isPresent() && !state.isRunning())
                throw LabProblem.conflict("node " + node.name() + " is " + state.process(), "resume it first");
            if (state.isRunning()) supervisor.stop(node, Supervisor.How.GRACEFUL);
            try {
                FreePorts.awaitFree(node, Supervisor.STOP_TIMEOUT);
                work.run();
            } finally {
                if (state.isRunning() && isInPlace(node)) supervisor.begin(node);
            }
            return state.isRunning();
        });
        if (wasRunning) supervisor.starts(WaitPolicy.usual()).untilServing(List.of(node));
    }

    /// Throws if the node's data directory is unavailable because it is being moved for a full-disk fault. The node
    /// must not start then, because it would have forgotten its votes and acknowledged messages.
    static void requireInPlace(NodePlan node) throws ClusterException {
        if (!isInPlace(node))
            throw new ClusterException(
                    "the data of node " + node.name() + " is being moved to or from a small disk",
                    "heal the fault if it is active, or restart the lab, which restores the data");
    }

    /// Returns whether the node's data is at its normal path; false if that cannot be determined.
    private static boolean isInPlace(NodePlan node) {
        try {
            return SmallVolume.of(node).isInPlace();
        } catch (IOException e) {
            return false;
        }
    }
}
