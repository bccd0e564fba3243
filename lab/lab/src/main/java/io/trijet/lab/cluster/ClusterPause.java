// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.cluster;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.lab.operation.ToolRunner;
import io.trijet.lab.traffic.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Temporarily stops the learner's cluster and its traffic. No other caller can start the cluster in the meantime.
public record ClusterPause(Supervisor supervisor, Traffic traffic) implements ToolRunner.Nodes {
    private static final String WHY = "a comparison or a bug demonstration is running its own clusters";

    @Override
    public List<String> stopAll() throws ClusterException, InterruptedException {
        traffic.pause();
        supervisor.standStill(Optional.of(WHY));
        var stopped = new ArrayList<String>();
        try {
            for (var node : supervisor.running()) {
                supervisor.stop(node, Supervisor.How.GRACEFUL);
                stopped.add(node.name());
            }
            return stopped;
        } catch (ClusterException | InterruptedException | RuntimeException e) {
            start(stopped);
            throw e;
        }
    }

    @Override
    public void start(List<String> names) throws ClusterException, InterruptedException {
        supervisor.standStill(Optional.empty());
        try {
            supervisor.start(names.stream().map(supervisor::node).toList());
        } finally {
            traffic.resume();
        }
    }
}
