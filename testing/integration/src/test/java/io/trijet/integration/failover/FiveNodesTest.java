// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.Leaders;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import io.trijet.integration.traffic.ServerLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `raft` with five nodes: any two may be dead.
@Tag("long")
final class FiveNodesTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(4, Duration.ofMillis(10), OptionalInt.empty());

    private final String topic = Clients.unique("five");

    @Test
    void all_broker_names_take_messages_after_two_of_five_nodes_died_at_once() throws Exception {
        try (var cluster =
                TestCluster.of(ClusterMode.RAFT, 5).brokerNames(5).onServers().start()) {
            cluster.createTopic(topic, 2);
            var plan = cluster.plan();
            var load = ServerLoad.on(cluster);
            try (var traffic = cluster.send(topic, PACE)) {
                Sends.awaitFromEach(traffic, plan.brokerNames());
                var dead = plan.brokerNames().subList(0, 2);
                var leaders = new ArrayList<Leaders.Leader>();
                for (var brokerName : dead) leaders.add(cluster.leader(brokerName));
                load.during(() -> {
                    for (var leader : leaders) cluster.kill(leader.node().name());
                    for (int i = 0; i < dead.size(); i++) cluster.awaitLeaderAfter(dead.get(i), leaders.get(i));
                });
                Sends.awaitMore(traffic, plan.brokerNames());
                traffic.stop();
                cluster.bringBack();
                cluster.requireSound(topic, traffic.acknowledged());
                load.requireSound();
            }
        }
    }
}
