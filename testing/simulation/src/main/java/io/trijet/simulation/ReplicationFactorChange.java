// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.NodeId;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.CallOutcome.Applied;
import io.trijet.replication.ReplicationView.VotersView;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// An operator who changes the replication factor of a healthy cluster. Each node's rack is its zone.
record ReplicationFactorChange(ScenarioCluster stage) {
    /// Applies the factor, of which 0 means all nodes, and waits until the replicas have moved.
    void apply(int factor) {
        stage.await("the replication factor is changed", () -> request(factor));
        var wanted = voters();
        stage.await(
                "the replicas have moved",
                () -> wanted.entrySet().stream().allMatch(of -> hasVoters(of.getKey(), of.getValue())));
    }

    private boolean request(int factor) {
        var cluster = stage.cluster;
        var nodes = nodeList();
        var racks = new TreeMap<NodeId, String>();
        for (var member : cluster.members())
            racks.put(member.id(), cluster.zones().of(member.id()));
        var next = nodes.after(racks.keySet(), new TreeMap<>(), Set.of())
                .withRacks(racks)
                .withReplicationFactor(factor, cluster.shards().size());
        CallOutcome<Applied> outcome = stage.result(then -> controller().proposeNodes(next, then));
        return outcome.value().isPresent();
    }

    /// Returns the voters that the node list assigns to each shard.
    Map<String, Set<NodeId>> voters() {
        var voters = new TreeMap<String, Set<NodeId>>();
        var shards = stage.cluster.shards();
        for (int number = 0; number < shards.size(); number++)
            voters.put(shards.get(number), new TreeSet<>(nodeList().votersOf(number)));
        return voters;
    }

    private boolean hasVoters(String shard, Set<NodeId> voters) {
        return stage.cluster
                .leader(shard)
                .filter(leader -> voters.contains(leader.id()))
                .flatMap(leader -> SimulatedCluster.shard(leader, shard))
                .filter(view -> view.replication().voters().equals(new VotersView(voters, Set.of())))
                .isPresent();
    }

    private NodeList nodeList() {
        var known = controller().nodeList();
        return known.isAsFormed() ? stage.cluster.formedNodes() : known;
    }

    private BrokerNode controller() {
        return stage.leader(SimulatedCluster.SHARD).broker().orElseThrow();
    }
}
