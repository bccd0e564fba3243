// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.SendOutcome;
import java.util.TreeMap;

/// Ages the logs of a scenario whose retention is limited by size, with large messages that no group consumes. Called
/// from outside the world's events.
final class LogFiller {
    private static final String TOPIC = "history";

    private final ScenarioCluster stage;
    private final SimulatedCluster cluster;

    LogFiller(ScenarioCluster stage) {
        this.stage = stage;
        cluster = stage.cluster;
        stage.create(TOPIC, "");
    }

    /// Fills the logs until retention has deleted everything that they have now.
    void replaceAll() {
        var plan = cluster.plan();
        advance((int) (plan.keeping().limits().maxBytes() / plan.segmentBytes()) + 2);
    }

    /// Adds segments to each log, and waits until retention has cut each replica.
    void advance(int segmentCount) {
        var starts = new TreeMap<String, Long>();
        var caller = new SimulatedClient(cluster, new NodeId(TOPIC));
        for (var shard : cluster.shards()) {
            starts.put(shard, start(stage.leader(shard), shard));
            for (int i = 0; i < segmentCount; i++) fillSegment(caller, shard);
        }
        caller.disconnect();
        starts.forEach((shard, before) -> stage.await(
                "retention cuts the logs",
                () -> cluster.members().stream().allMatch(member -> start(member, shard) > before)));
    }

    private void fillSegment(SimulatedClient caller, String shard) {
        int bytes = (int) cluster.plan().segmentBytes() * 7 / 8;
        var request = ClientRequests.send(new QueueId(shard, TOPIC, 0), TOPIC, bytes, MessageProperties.NONE);
        var leader = stage.leader(shard);
        SimulatedClient.Reply reply = stage.result(then -> caller.request(leader, request, then));
        stage.expect("a large message is stored", SendProtocol.outcome(reply), SendOutcome.OK);
    }

    private static long start(SimulatedMember member, String shard) {
        return member.replicas()
                .positions(shard)
                .map(positions -> positions.start())
                .orElse(0L);
    }
}
