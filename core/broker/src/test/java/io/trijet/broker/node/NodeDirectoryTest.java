// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.NodeId;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DamagePolicy;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.StorageContext;
import io.trijet.world.DiskSnapshot;
import io.trijet.world.NodeDied;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A data directory that gets room for a shard that the cluster got later.
final class NodeDirectoryTest {
    private static final NodeId SELF = new NodeId("n0");
    private static final Address CLIENTS = new Address("10.0.0.1", 10_911);
    private static final StorageConfig STORAGE = StorageConfig.withSegments(1 << 16);

    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), SELF);

    private interface Work {
        void run(Environment environment) throws IOException;
    }

    /// False if the process died meanwhile.
    private boolean inProcess(Work work) {
        var environment = machine.start();
        var survived = new boolean[1];
        machine.lane("broker-a").run(() -> {
            try {
                work.run(environment);
                survived[0] = true;
            } catch (IOException e) {
                throw new AssertionError(e);
            } catch (NodeDied _) {
                machine.disk().revive();
            }
        });
        machine.kill();
        return survived[0];
    }

    private static NodeConfig config() {
        return new NodeConfig(
                "trijet",
                "cluster-1",
                SELF,
                List.of(new NodeConfig.Member(SELF, CLIENTS, CLIENTS)),
                List.of("broker-a", "broker-b"),
                ReplicationMode.RAFT,
                NodeConfig.Settings.defaults(STORAGE, FlushMode.SYNC));
    }

    private static NodeConfig grown() {
        var config = config();
        config.nodes()
                .update(NodeList.formed(new TreeMap<>(Map.of(SELF, CLIENTS))).withShard("broker-c"));
        return config.withAddedShards();
    }

    private static void openNew(Environment environment) throws IOException {
        var context = new StorageContext(
                DataDirectory.shard(environment.disk(), 2),
                environment.lanes().apply("broker-c"),
                environment.clock(),
                environment.meter());
        CommitLog.open(context, new LogIdentity("cluster-1", "broker-c"), STORAGE, DamagePolicy.REFUSE)
                .close();
    }

    @Test
    void the_process_may_die_in_any_call_of_its_first_start_with_the_shard() throws IOException {
        inProcess(environment -> new NodeDirectory(config(), environment).format(() -> {}));
        var before = DiskSnapshot.of(machine.disk());
        boolean hasSurvived = false;
        for (int call = 0; !hasSurvived; call++) {
            before.restoreTo(machine.disk());
            machine.disk().faults().crashAtCall(call, call % 2 == 0 ? machine::kill : machine::cutPower);
            hasSurvived = inProcess(environment -> new NodeDirectory(grown(), environment).claim());
            machine.disk().faults().clear();
            boolean isWhole = inProcess(environment -> {
                new NodeDirectory(grown(), environment).claim();
                openNew(environment);
            });
            assertThat(isWhole).as("after a death in call %d", call).isTrue();
        }
        assertThat(DataDirectory.identity(machine.disk()).orElseThrow().shards())
                .containsExactly("broker-a", "broker-b", "broker-c");
    }

    @Test
    void no_shard_is_added_to_a_directory_that_has_lost_its_identity() {
        inProcess(environment -> new NodeDirectory(config(), environment).format(() -> {}));
        machine.disk().delete("VERSION");
        var directory = new NodeDirectory(config(), machine.start());

        assertThatThrownBy(() -> directory.add("broker-c", 2)).hasMessageContaining("no longer formatted");
        assertThat(machine.disk().directories()).doesNotContain("group-2");
    }
}
