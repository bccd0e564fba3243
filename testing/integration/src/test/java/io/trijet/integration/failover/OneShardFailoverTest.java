// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Sends;
import io.trijet.integration.traffic.ServerLoad;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `raft` with one group: no other broker name can take a client's sends meanwhile.
@Tag("long")
final class OneShardFailoverTest {
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(10), OptionalInt.of(1_000));

    private final String topic = Clients.unique("alone");

    @Test
    void sends_go_on_at_the_next_leader_and_nothing_acknowledged_is_lost() throws Exception {
        try (var cluster = TestCluster.raft().brokerNames(1).onServers().start()) {
            var brokerName = cluster.plan().firstBrokerName();
            cluster.createTopic(topic, 4);
            var load = ServerLoad.on(cluster);
            try (var traffic = cluster.send(topic, PACE)) {
                Sends.awaitMore(traffic);
                load.during(() -> {
                    cluster.killLeader(brokerName);
                    Sends.awaitMore(traffic);
                });
                traffic.stop();
                cluster.bringBack();
                cluster.requireSound(topic, traffic.acknowledged());
                load.requireSound();
            }
        }
    }
}
