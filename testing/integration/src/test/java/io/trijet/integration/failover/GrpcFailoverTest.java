// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import io.trijet.integration.client.Clients;
import io.trijet.integration.client.GrpcClients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.GrpcTraffic;
import io.trijet.integration.traffic.ServerLoad;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The official Java client of version 5 on the default cluster, whose leaders die one after the other.
/// `-Dtrijet.kills` says how many.
@Tag("long")
final class GrpcFailoverTest {
    private static final int GROUPS = 3;
    private static final int KILLS = Integer.getInteger("trijet.kills", GROUPS);

    @Test
    void clients_do_not_notice_that_leaders_die() throws Exception {
        try (var cluster =
                TestCluster.raft().onServers().with(GrpcTraffic.SETTINGS).start()) {
            String warm = Clients.unique("warm");
            cluster.createTopic(warm, 1);
            GrpcClients.awaitFirstSends(cluster.plan().grpcEndpoints(), warm);
            var load = ServerLoad.on(cluster);
            try (var traffic = GrpcTraffic.start(cluster)) {
                traffic.awaitMore();
                for (int i = 0; i < KILLS; i++) {
                    var leader = cluster.leader(cluster.plan().brokerNames().get(i % GROUPS));
                    load.during(() -> cluster.kill(leader.node().name()));
                    traffic.awaitMore();
                    cluster.bringBack();
                    // The next leader's clients turn to it.
                    GrpcClients.awaitFirstSends(leader.node().grpcAddress(), warm);
                    traffic.awaitMore();
                }
                traffic.requireUndisturbed();
            }
            load.requireSound();
        }
    }
}
