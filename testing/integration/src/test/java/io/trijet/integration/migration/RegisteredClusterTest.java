// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.RaftCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Permission;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Three nodes in mode `raft` that register with a name server of RocketMQ.
final class RegisteredClusterTest {
    private static final int QUEUES = 4;

    @Test
    void clients_that_know_only_rocketmqs_name_server_use_both_clusters_while_a_leader_dies() throws Exception {
        try (var old = OldCluster.start();
                var cluster =
                        RaftCluster.start(3, TestCluster.nodeCommand(), Map.of("register-with", old.nameServer()))) {
            var ours = cluster.plan().groups();
            var all = new ArrayList<>(ours);
            all.add(OldCluster.BROKER);
            old.awaitBrokers(all);
            var topic = Clients.unique("shared");
            old.admin().createTopic(topic, QUEUES, Permission.READ_WRITE);
            try (var application = Application.start(old.nameServer(), topic)) {
                application.awaitMore(20, all);
                var leader = cluster.leader(ours.getFirst());
                cluster.kill(leader.node());
                cluster.awaitLeaderAfter(ours.getFirst(), leader);
                application.awaitMore(20, all);
                application.finish();
                assertThat(application.failures()).isEmpty();
            }
        }
    }
}
