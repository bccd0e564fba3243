// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.forming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.broker.BrokerNode;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Address;
import io.trijet.environment.Environment;
import io.trijet.environment.NodeId;
import io.trijet.replication.FlushMode;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.StorageConfig;
import io.trijet.world.LinkQuality;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Data directories that were formatted one by one agree on who votes, whatever becomes of processes and
/// disks.
class ClusterFormingTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private World world = new World(1);
    private SimulatedNetwork network = new SimulatedNetwork(world);
    private final List<Machine> machines = new ArrayList<>();

    /// One machine, whose disk may be replaced by a new one.
    private final class Machine {
        final NodeId id;
        final NodeConfig config;
        SimulatedNode node;
        boolean isDecided;

        Machine(NodeId id, NodeConfig config) {
            this.id = id;
            this.config = config;
            node = new SimulatedNode(world, network, id);
            format(true);
        }

        void format(boolean isPostponed) {
            var environment = node.start();
            onLane(() -> {
                if (isPostponed) ClusterForming.postpone(environment.disk());
                BrokerNode.format(config, environment);
            });
            node.kill();
        }

        void start() {
            isDecided = false;
            var environment = node.start();
            onLane(() -> forming(environment).start());
        }

        private ClusterForming forming(Environment environment) throws IOException {
            return new ClusterForming(config, environment, node.lane("forming"), failure -> {
                assertThat(failure).isEmpty();
                isDecided = true;
            });
        }

        void replaceDisk() {
            int processes = node.processes();
            node.kill();
            isDecided = false;
            node = new SimulatedNode(world, network, id);
            // What a process draws depends on its number.
            while (node.processes() < processes) {
                node.start();
                node.kill();
            }
            format(true);
        }

        Map<NodeId, String> initial() {
            return asked(() -> InitialMembers.read(node.disk()));
        }

        String directoryId() {
            return asked(() -> InitialMembers.directoryId(
                    DataDirectory.identity(node.disk()).orElseThrow().directoryId()));
        }

        boolean votes() {
            return isDecided && directoryId().equals(initial().get(id));
        }

        private void onLane(Task task) {
            node.lane("forming").run(() -> {
                try {
                    task.run();
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private interface Query<T> {
        T ask() throws IOException;
    }

    private static <T> T asked(Query<T> query) {
        try {
            return query.ask();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void formatted(int count) {
        var members = new ArrayList<NodeConfig.Member>();
        for (int i = 0; i < count; i++) {
            var address = new Address("10.0.0." + (i + 1), 10911);
            members.add(new NodeConfig.Member(new NodeId("n" + i), address, address));
        }
        var settings = NodeConfig.Settings.defaults(StorageConfig.withSegments(1 << 20), FlushMode.SYNC);
        for (var member : members)
            machines.add(new Machine(
                    member.node(),
                    new NodeConfig(
                            "trijet",
                            "c1",
                            member.node(),
                            members,
                            List.of("broker-a"),
                            ReplicationMode.RAFT,
                            settings,
                            List.of())));
    }

    private boolean comesTrue(java.util.function.BooleanSupplier condition) {
        return world.runUntil(condition, 60 * SECOND);
    }

    @Test
    void nodes_that_were_formatted_one_by_one_all_vote_once_all_were_started() {
        formatted(3);
        machines.get(1).start();
        machines.get(2).start();
        world.runFor(60 * SECOND);
        assertThat(machines).noneMatch(machine -> machine.isDecided);

        machines.get(0).start();
        assertThat(comesTrue(() -> machines.stream().allMatch(Machine::votes))).isTrue();
        assertThat(machines)
                .extracting(Machine::initial)
                .containsOnly(machines.getFirst().initial());
        assertThat(machines).noneMatch(machine -> ClusterForming.isPending(machine.node.disk()));
    }

    @Test
    void a_node_with_a_replaced_disk_does_not_vote() {
        formatted(3);
        machines.forEach(Machine::start);
        assertThat(comesTrue(() -> machines.stream().allMatch(Machine::votes))).isTrue();

        for (var machine : machines) {
            machine.replaceDisk();
            machine.start();
            assertThat(comesTrue(() -> machine.isDecided)).isTrue();
            assertThat(machine.votes()).isFalse();
        }
    }

    /// Members of an earlier version do not know the channel.
    @Test
    void a_disk_that_is_replaced_among_members_of_an_earlier_version_does_not_vote() {
        formatted(3);
        machines.get(1).node.start();
        machines.get(2).node.start();
        machines.getFirst().start();
        assertThat(comesTrue(() -> machines.getFirst().isDecided)).isTrue();
        assertThat(machines.getFirst().votes()).isFalse();
    }

    @Test
    void nodes_with_different_member_lists_do_not_form_a_cluster() {
        formatted(3);
        var fewer = new ArrayList<>(machines.get(1).config.members()).subList(0, 2);
        var config = machines.get(1).config;
        machines.set(
                1,
                new Machine(
                        config.self(),
                        new NodeConfig(
                                "trijet",
                                "c1",
                                config.self(),
                                fewer,
                                config.shards(),
                                config.mode(),
                                config.settings(),
                                List.of())));
        machines.forEach(Machine::start);
        world.runFor(60 * SECOND);
        assertThat(machines).noneMatch(machine -> machine.isDecided);
    }

    /// Processes die, machines lose power and one disk at a time is replaced while the cluster is formed.
    /// Whoever votes could have promised something to a majority: from then on nobody may vote in another
    /// cluster than that one, and no disk that came later.
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void a_replaced_disk_never_votes_once_the_cluster_may_have_formed(int count) {
        int formed = 0;
        for (int seed = 0; seed < 300; seed++) {
            world = new World(seed);
            network = new SimulatedNetwork(world);
            machines.clear();
            formatted(count);
            if (survivesChaos(seed, count)) formed++;
        }
        assertThat(formed).isGreaterThan(200);
    }

    private boolean survivesChaos(int seed, int count) {
        var random = world.random("chaos");
        // Every list under which some directory voted, with the directories that did.
        var voted = new TreeMap<String, Set<String>>();
        var lost = new HashSet<String>();
        for (int step = 0; step < 30; step++) {
            var machine = machines.get(random.nextInt(count));
            int what = random.nextInt(10);
            if (!machine.node.isUp()) machine.start();
            else if (what == 0) machine.node.cutPower();
            else if (what <= 2) machine.node.kill();
            else if (what == 3 && lost.size() < count / 2) {
                lost.add(machine.directoryId());
                machine.replaceDisk();
            }
            world.runFor(random.nextLong(SECOND));
            note(voted);
            var powerful = voted.entrySet().stream()
                    .filter(list -> list.getValue().size() > count / 2)
                    .map(Map.Entry::getKey)
                    .toList();
            assertThat(powerful)
                    .as("seed " + seed + ": lists under which a majority voted")
                    .hasSizeLessThan(2);
        }
        for (var machine : machines) if (!machine.node.isUp()) machine.start();
        return comesTrue(() -> machines.stream().allMatch(machine -> machine.isDecided));
    }

    private void note(Map<String, Set<String>> voted) {
        for (var machine : machines)
            if (machine.node.isUp() && machine.votes())
                voted.computeIfAbsent(machine.initial().toString(), _ -> new HashSet<>())
                        .add(machine.directoryId());
    }

    @Test
    void a_directory_that_is_not_formatted_takes_no_part() {
        formatted(3);
        var machine = machines.getFirst();
        machine.node = new SimulatedNode(world, network, machine.id);

        assertThatThrownBy(() -> machine.forming(machine.node.start())).hasMessageContaining("run 'trijet format'");
    }

    @Test
    void a_response_that_arrives_after_its_connection_broke_still_counts() {
        formatted(2);
        machines.forEach(Machine::start);
        assertThat(comesTrue(() -> machines.stream().allMatch(Machine::votes))).isTrue();
        var formed = machines.getFirst();
        var replaced = machines.getLast();
        replaced.replaceDisk();
        network.quality(formed.id, replaced.id, LinkQuality.PERFECT.withDelay(SECOND, 0));
        replaced.start();
        world.runFor(SECOND / 10);
        // The response is in flight, and the cut in the other direction prevents a new connection.
        network.cutOneWay(replaced.id, formed.id);
        network.breakConnection(replaced.id, formed.id);
        assertThat(replaced.isDecided).isFalse();
        assertThat(comesTrue(() -> replaced.isDecided)).isTrue();
        assertThat(replaced.initial()).isEqualTo(formed.initial());
        assertThat(replaced.votes()).isFalse();
    }
}
