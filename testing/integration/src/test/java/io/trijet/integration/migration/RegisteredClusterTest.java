// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Application;
import io.trijet.integration.traffic.Application.Kind;
import io.trijet.protocol.Permission;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes in mode `raft` that register with a name server of RocketMQ.
@Tag("long")
@Tag("patient")
final class RegisteredClusterTest {
    private static final int QUEUES = 4;

    @Test
    void clients_that_know_only_rocketmqs_name_server_use_both_clusters_while_a_leader_dies() throws Exception {
        try (var old = OldCluster.start();
                var cluster = TestCluster.raft()
                        .patient()
                        .with(Map.of("register-with", old.nameServer()))
                        .start()) {
            var ours = cluster.plan().brokerNames();
            var all = new ArrayList<>(ours);
            all.add(OldCluster.BROKER);
            old.awaitBrokers(all);
            var topic = Clients.unique("shared");
            old.admin().createTopic(topic, QUEUES, Permission.READ_WRITE);
            try (var application = Application.start(new Clients(old.nameServer()), Map.of(Kind.PLAIN, topic))) {
                application.awaitMore(20, all);
                var leader = cluster.leader(ours.getFirst());
                cluster.kill(leader.node().name());
                long killedAt = System.nanoTime();
                cluster.awaitLeaderAfter(ours.getFirst(), leader);
                application.awaitMore(20, all);
                application.finish();
                assertThat(application.failuresNotInFlightAt(killedAt)).isEmpty();
            }
        }
    }
}
