// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.replication.ReplicationMode;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A restarted node whose connected members have not reported their client addresses. Requests without a broker name
/// reach the wrong shard if the node assumes that those members have one address for all shards.
final class UnreportedAddressesTest {
    @Test
    void an_address_identifies_its_shard_in_an_upgraded_cluster_even_if_a_member_is_silent() {
        var world = ConsumerWorld.of(ReplicationMode.RAFT, 3);
        var node = restartWithoutReports(world);

        assertThat(addressIdentifiesShard(node)).as("while it asks").isTrue();
        world.world.runFor(10 * SECOND);
        assertThat(addressIdentifiesShard(node)).as("after it has given up").isTrue();
    }

    @Test
    void before_the_upgrade_is_finished_a_silent_member_counts_as_having_one_address() {
        var node = restartWithoutReports(ConsumerWorld.ofOldVersion(ReplicationMode.RAFT, 3));

        assertThat(addressIdentifiesShard(node)).isFalse();
    }

    private static ConsumerWorld.Node restartWithoutReports(ConsumerWorld world) {
        world.settle();
        var node = world.node(0);
        node.kill();
        var config = node.config;
        node.config = new NodeConfig(
                config.cluster(),
                config.clusterId(),
                config.self(),
                config.nodes(),
                config.names(),
                config.mode(),
                config.live(),
                List.of(config.own().broker()));
        world.network.drop("client addresses");
        node.start();
        world.world.runFor(2 * SECOND);
        return node;
    }

    private static boolean addressIdentifiesShard(ConsumerWorld.Node node) {
        return node.broker().parts().routes().addresses().addressIdentifiesShard();
    }
}
