// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.cluster;

import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.FreePorts;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.StartWait.Patience;
import io.trijet.harness.machine.SmallVolume;
import io.trijet.harness.rounds.Polling.Call;
import io.trijet.lab.http.LabProblem;
import java.io.IOException;
import java.util.List;

/// Modifies the data directories of supervised nodes. The node is stopped during the change and cannot be started.
public record NodeDisks(Supervisor supervisor, ClusterDirectory directory, NodeCommand command) {
    /// Kills a node, deletes what it has, and starts it with an empty disk that nobody knows.
    public void wipe(NodePlan node) throws ClusterException, InterruptedException {
        supervisor.requireMoving();
        if (supervisor.plan().orElseThrow().nodes().size() == 1) {
            throw LabProblem.conflict(
                    node.name() + " holds the only replica",
                    "wipe a node of a cluster with several nodes: ./trijet up --mode raft");
        }
        if (supervisor.state(node).pid().isPresent()) supervisor.stop(node, Supervisor.How.KILL);
        supervisor.whileHolding(() -> {
            directory.replaceDisk(node, command);
            return node;
        });
        FreePorts.awaitFree(node, Supervisor.LEAVES);
        supervisor.start(List.of(node));
    }

    /// Does something to what lies on the disk of a node, while it is stopped and nobody can start it. Whatever comes
    /// of that, it runs afterwards if it did before, unless its data is on its way.
    public void whileStopped(NodePlan node, Call<?, ClusterException> work)
            throws ClusterException, InterruptedException {
        boolean wasRunning = supervisor.whileHolding(() -> {
            supervisor.requireOpen();
            var state = supervisor.state(node);
            if (state.pid().isPresent() && !state.isRunning())
                throw LabProblem.conflict("node " + node.name() + " is " + state.process(), "resume it first");
            if (state.isRunning()) supervisor.stop(node, Supervisor.How.GRACEFUL);
            try {
                FreePorts.awaitFree(node, Supervisor.LEAVES);
                work.run();
            } finally {
                if (state.isRunning() && isInPlace(node)) supervisor.begin(node);
            }
            return state.isRunning();
        });
        if (wasRunning) supervisor.starts(Patience.usual()).untilServing(List.of(node));
    }

    /// A node that ran without its data would promise what it has promised otherwise.
    static void requireInPlace(NodePlan node) throws ClusterException {
        if (!isInPlace(node))
            throw new ClusterException(
                    "the data of node " + node.name() + " is being moved to or from a small disk",
                    "heal the fault if it is active, or restart the lab, which restores the data");
    }

    /// Also false if this cannot be determined.
    private static boolean isInPlace(NodePlan node) {
        try {
            return SmallVolume.of(node).isInPlace();
        } catch (IOException e) {
            return false;
        }
    }
}
