// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ConsumerWorld;
import io.trijet.environment.NodeId;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.state.SharedCatalog;
import io.trijet.world.SimulatedNode;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// When a node with a new disk knows the cluster's settings, before which it deletes nothing.
final class ClusterStateTest {
    private final ConsumerWorld world = ConsumerWorld.single();
    private final SharedCatalog catalog = new SharedCatalog();

    private ClusterState ofNewDisk() throws IOException {
        var disk = new SimulatedNode(world.world, world.network, new NodeId("new"))
                .start()
                .disk();
        var usual = world.leader().broker().parts().cluster();
        return new ClusterState(
                catalog,
                usual.access(),
                FeatureLevel.open(disk),
                usual.nodes(),
                usual.disks(),
                usual.retention(),
                usual.memory());
    }

    @Test
    void a_level_without_settings_counts_only_once_the_node_has_a_record_of_the_first_shard() throws IOException {
        var state = ofNewDisk();
        assertThat(state.level().current()).isLessThan(FeatureLevel.SETTINGS);

        catalog.publish(catalog.published(), 0, true);
        assertThat(state.knowsSettings()).isFalse();

        catalog.publish(catalog.published(), 100, true);
        assertThat(state.knowsSettings()).isTrue();
    }

    @Test
    void a_level_with_settings_needs_the_leaders_read_index() throws IOException {
        var state = ofNewDisk();
        state.level().raise(FeatureLevel.SETTINGS);

        catalog.publish(catalog.published(), 100, true);
        assertThat(state.knowsSettings()).isFalse();

        catalog.require(100, catalog.staleCount());
        assertThat(state.knowsSettings()).isTrue();
    }
}
